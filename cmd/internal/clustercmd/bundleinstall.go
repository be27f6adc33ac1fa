package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/internal/logging"
	"github.com/meshwright/meshwright/server/agent/installer"
)

const installLong = `Apply a cluster's bundle to its API server, and keep it reconciled.

The field delivery in the cluster record determines which objects the bundle contains.

The command watches for changes and reports the state of each object to the hub. To see the latest report, run
` + "`meshwright status CLUSTER`" + `.

It repairs and deletes only the objects that it created. If an object existed before, the command removes only the
fields that it set, instead of deleting the object. It changes nothing in a cluster whose agent applies the objects.`

// installOptions holds the flags of the install command.
type installOptions struct {
	configuration string // file
	verifyKey     string // file
	kubeconfig    string // file
	context       string
	namespace     string
	httpAddr      string
	interval      time.Duration
	once          bool
	dryRun        bool
	wait          time.Duration

	forceConflicts  bool
	acceptNewSource bool
	takeOver        bool
	confirm         bool
}

func newInstall(conn *cli.Connection) *cobra.Command {
	var o installOptions
	flags := o.flags()
	cmd := &cobra.Command{
		Use:   "install CLUSTER",
		Short: "Apply a cluster's bundle to its API server, and keep it reconciled",
		Long:  installLong,
		Example: "  meshwright bundle install shop-1\n" +
			"  meshwright bundle install shop-1 --dry-run         # preview the changes\n" +
			"  meshwright bundle install shop-1 --once --wait 5m  # in a script or an init container",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := conn.ReadVariables(flags); err != nil {
				return err
			}
			config, err := o.installerConfig(args[0])
			if err != nil {
				return cli.Usagef("%w", err)
			}
			source, err := newBundleSource(conn, config.Cluster, o)
			if err != nil {
				return err
			}
			config.Source = source
			if o.once || o.dryRun {
				source.warn = func(text string) { cli.Warn(cmd.ErrOrStderr(), text) }
				return o.installOnce(cmd, config)
			}
			config.Logger = slog.New(logging.NewJSONHandler(cmd.OutOrStdout(), slog.LevelInfo)).With("component",
				"installer", "cluster", config.Cluster)
			source.warn = func(text string) { config.Logger.Warn("the hub returned a warning", "warning", text) }
			return o.run(cmd.Context(), config)
		},
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().AddFlagSet(flags)
	return cli.TakeCluster(conn, cmd)
}

// flags creates the flags, each of which can also be set by an environment variable.
func (o *installOptions) flags() *pflag.FlagSet {
	flags := pflag.NewFlagSet("install", pflag.ContinueOnError)
	flags.SortFlags = false
	flags.StringVar(&o.configuration, "cluster-configuration", "",
		"YAML `file` with the cluster record. The cluster is registered or updated at startup and whenever the file changes. Omitted fields keep their values. Fields that the role binding does not make writable are ignored. A dry run does not send the record.")
	flags.StringVar(&o.verifyKey, "verify-key", "",
		"PEM `file` with the hub's public signing keys. Only bundles with a valid signature are installed.")
	flags.StringVar(&o.kubeconfig, "kubeconfig", "",
		"The kubeconfig `file` for the Kubernetes API server. Defaults to kubectl's configuration, or to the service account in a pod.")
	flags.StringVar(&o.context, "kube-context", "", "The kubeconfig `context` to use.")
	flags.StringVar(&o.namespace, "namespace", "", "The `namespace` of the ConfigMap "+installer.RecordName+", which lists the installed objects. Defaults to the namespace of the context or the pod.")
	flags.DurationVar(&o.interval, "interval", installer.DefaultInterval,
		"How often to reconcile all objects, even if no watch has reported a change.")
	flags.StringVar(&o.httpAddr, "http-addr", "",
		"The `address` on which to serve /healthz, /readyz and /metrics. Disabled by default, and ignored with --once or --dry-run.")
	flags.BoolVar(&o.once, "once", false,
		"Install the objects once, print the changes, and exit. The exit code is 0 only if all objects are installed.")
	flags.BoolVar(&o.dryRun, "dry-run", false, "Print the changes without making them. The API server validates each object.")
	flags.DurationVar(&o.wait, "wait", 0, "With --once, how long to retry while the hub, the API server or a webhook is unreachable.")
	flags.BoolVar(&o.forceConflicts, "force-conflicts", false,
		"Overwrite fields that other tools manage, even in objects that the installer did not create.")
	flags.BoolVar(&o.acceptNewSource, "accept-new-source", false,
		"Install the bundle even if updates are paused because it comes from a different cluster or store, or from a store that has lost writes.")
	flags.BoolVar(&o.takeOver, "take-over", false,
		"With --once or --dry-run, take over the objects of an agent that no longer applies them, or of an installer with a different --namespace.")
	flags.BoolVar(&o.confirm, "confirm", false,
		"Send the cluster record even if the change leaves pods without an authorization policy, breaks declared calls, or empties the cluster.")
	cli.AddVariables(flags)
	return flags
}

// installerConfig returns the configuration that the flags describe, without a source.
func (o *installOptions) installerConfig(cluster string) (installer.Config, error) {
	path, err := cli.ParseCluster(cluster)
	if err != nil {
		return installer.Config{}, err
	}
	if o.interval <= 0 {
		return installer.Config{}, fmt.Errorf("--interval must be greater than 0, got %s", o.interval)
	}
	if o.takeOver && !o.once && !o.dryRun {
		return installer.Config{}, errors.New("--take-over requires --once, because a continuously running installer would conflict with the agent")
	}
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = o.kubeconfig
	kubernetes := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &clientcmd.ConfigOverrides{CurrentContext: o.context})
	config, err := kubernetes.ClientConfig()
	if err != nil {
		return installer.Config{}, fmt.Errorf("no Kubernetes cluster is configured; check --kubeconfig and --kube-context: %w", err)
	}
	namespace := o.namespace
	if namespace == "" {
		if namespace, _, err = kubernetes.Namespace(); err != nil {
			return installer.Config{}, err
		}
	}
	return installer.Config{
		Cluster: path.ClusterName(), Kubernetes: config, Namespace: namespace, Interval: o.interval,
		ForceConflicts: o.forceConflicts, AcceptNewSource: o.acceptNewSource, TakeOver: o.takeOver,
	}, nil
}

// run keeps the bundle installed and serves probes until ctx is done.
func (o *installOptions) run(ctx context.Context, config installer.Config) error {
	registry := prometheus.NewRegistry()
	config.Metrics = installer.NewMetrics(registry, "installer")
	i, err := installer.New(config)
	if err != nil {
		return cli.Usagef("%w", err)
	}
	if o.httpAddr == "" {
		i.Run(ctx)
		return nil
	}
	listener, err := net.Listen("tcp", o.httpAddr)
	if err != nil {
		return fmt.Errorf("--http-addr: %w", err)
	}
	mux := i.Probes()
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	server := &http.Server{Handler: mux, ReadTimeout: 10 * time.Second, WriteTimeout: 10 * time.Second}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		i.Run(ctx)
		return server.Close()
	})
	group.Go(func() error {
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			return fmt.Errorf("--http-addr: %w", err)
		}
		return nil
	})
	return group.Wait()
}

// installOnce installs the bundle once, or previews the changes.
func (o *installOptions) installOnce(cmd *cobra.Command, config installer.Config) error {
	onProgress, finish := cli.CountWithProgress(cmd.ErrOrStderr(), "installing")
	defer finish()
	config.OnProgress = onProgress
	i, err := installer.New(config)
	if err != nil {
		return cli.Usagef("%w", err)
	}
	act := i.Install
	if o.dryRun {
		act = i.Preview
	}
	results, err := retryWhileUnavailable(cmd.Context(), o.wait, act)
	finish()
	if results != nil {
		err = errors.Join(printResults(cmd.OutOrStdout(), results, o.dryRun), err)
	}
	return err
}

// retryWhileUnavailable calls act until it succeeds, returns a permanent error, or limit has elapsed.
func retryWhileUnavailable(
	ctx context.Context,
	limit time.Duration,
	act func(context.Context) ([]installer.Result, error),
) ([]installer.Result, error) {
	end := time.Now().Add(limit)
	pauses := backoff.New(time.Second/2, time.Minute)
	for {
		results, err := act(ctx)
		pause := pauses.Next()
		if err == nil || cli.ExitCode(err) != cli.ExitUnreachable || time.Now().Add(pause).After(end) {
			return results, err
		}
		if !backoff.Sleep(ctx, pause) {
			return nil, err
		}
	}
}

// printResults prints the changes that were made, or that a dry run would make. It returns an error if any
// object failed or is pending.
func printResults(w io.Writer, results []installer.Result, dryRun bool) error {
	unchanged := 0
	failed := 0
	pending := 0
	for _, r := range results {
		switch r.Effect {
		case installer.Unchanged:
			unchanged++
			continue
		case installer.Failed:
			failed++
		case installer.Pending:
			pending++
		}
		if r.Message != "" {
			fmt.Fprintf(w, "%-9s %s: %s\n", r.Effect, r, r.Message)
			continue
		}
		if !dryRun {
			fmt.Fprintf(w, "%-9s %s\n", r.Effect, r)
			continue
		}
		sign := map[installer.Effect]string{installer.Created: "+", installer.Deleted: "-"}[r.Effect]
		fmt.Fprintf(w, "%s %s\n", cmp.Or(sign, "~"), r)
		switch r.Effect {
		case installer.Released:
			fmt.Fprintln(w, "    is kept, but the fields that the installer set are removed")
		case installer.Replaced:
			fmt.Fprintln(w, "    is deleted and recreated, because an immutable field changes")
		}
		if r.Patch != nil {
			patch, err := yaml.JSONToYAML(r.Patch)
			if err != nil {
				return fmt.Errorf("read the patch of %s: %w", r, err)
			}
			fmt.Fprintln(w, cli.Indent(string(patch), "    "))
		}
	}
	if unchanged > 0 || len(results) == 0 {
		fmt.Fprintf(w, "Unchanged objects: %d\n", unchanged)
	}
	if failed > 0 {
		return fmt.Errorf("failed to install %d of the objects (%d total)", failed, len(results))
	}
	if pending > 0 {
		return fmt.Errorf("can't install %d of the objects (%d total) yet; run install again later", pending, len(results))
	}
	return nil
}
