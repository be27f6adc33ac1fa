package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// result is the best outcome that a test had in any run.
type result string

const (
	passed      result = "passed"
	failed      result = "failed"
	skipped     result = "skipped"
	notSelected result = "never selected"
)

// resultOfAction maps the go test -json actions that end a test to their results.
var resultOfAction = map[string]result{"pass": passed, "fail": failed, "skip": skipped}

// readResults reads the output of go test -json from all files in a folder.
func readResults(dir string) (map[testID]result, error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	results := map[testID]result{}
	for _, file := range files {
		path := filepath.Join(dir, file.Name())
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		for line := range strings.Lines(string(text)) {
			var event struct {
				testID
				Action string
			}
			if err := json.Unmarshal([]byte(line), &event); err != nil {
				return nil, fmt.Errorf("%s is not the output of go test -json: %w", path, err)
			}
			if r := resultOfAction[event.Action]; r != "" && event.Test != "" && results[event.testID] != passed {
				results[event.testID] = r
			}
		}
	}
	return results, nil
}
