// Command collector runs the OpenTelemetry Collector's filelog receiver, and writes each log record to stdout
// as one line of JSON. Its argument is a file that configures the receivers in the Collector's format. The full
// Collector would take three times as long to build.
package main

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"os/signal"
	"sync"

	"github.com/open-telemetry/opentelemetry-collector-contrib/receiver/filelogreceiver"
	"go.opentelemetry.io/collector/component"
	"go.opentelemetry.io/collector/component/componenttest"
	"go.opentelemetry.io/collector/confmap"
	"go.opentelemetry.io/collector/consumer"
	"go.opentelemetry.io/collector/pdata/plog"
	"go.opentelemetry.io/collector/receiver"
	"go.uber.org/zap"
	"gopkg.in/yaml.v3"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, file string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	var config struct{ Receivers map[string]map[string]any }
	if err := yaml.Unmarshal(text, &config); err != nil {
		return err
	}
	r, err := newReceiver(ctx, filelogreceiver.NewFactory(), confmap.NewFromStringMap(config.Receivers["filelog"]))
	if err != nil {
		return err
	}
	if err := r.Start(ctx, componenttest.NewNopHost()); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}

func newReceiver(ctx context.Context, factory receiver.Factory, settings *confmap.Conf) (receiver.Logs, error) {
	config := factory.CreateDefaultConfig()
	if err := component.UnmarshalConfig(settings, config); err != nil {
		return nil, err
	}
	log, err := zap.NewProduction()
	if err != nil {
		return nil, err
	}
	telemetry := componenttest.NewNopTelemetrySettings()
	telemetry.Logger = log
	output, err := consumer.NewLogs(writeRecords)
	if err != nil {
		return nil, err
	}
	return factory.CreateLogsReceiver(ctx, receiver.CreateSettings{TelemetrySettings: telemetry}, config, output)
}

var writing sync.Mutex

func writeRecords(_ context.Context, logs plog.Logs) error {
	writing.Lock()
	defer writing.Unlock()
	out := json.NewEncoder(os.Stdout)
	for i := range logs.ResourceLogs().Len() {
		for j := range logs.ResourceLogs().At(i).ScopeLogs().Len() {
			records := logs.ResourceLogs().At(i).ScopeLogs().At(j).LogRecords()
			for k := range records.Len() {
				r := records.At(k)
				traceID := r.TraceID()
				if err := out.Encode(map[string]any{
					"time": r.Timestamp().AsTime(), "severity": r.SeverityNumber().String(),
					"traceID": hex.EncodeToString(traceID[:]), "body": r.Body().AsString(), "attributes": r.Attributes().AsRaw(),
				}); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
