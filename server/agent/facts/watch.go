package facts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/url"
	"sync"
	"time"

	"github.com/meshwright/meshwright/internal/backoff"
)

// watchTimeout is how long the API server keeps a watch request open before the agent must send a new request.
const watchTimeout = 5 * time.Minute

// An object is decoded from the API server's JSON. Only its summary, of type S, stays in memory.
type object[S any] interface {
	meta() metadata
	summary() S
}

// A watch keeps the summaries of a collection up to date. Unlike client-go's Reflector, it reports failures to
// its readers, and never holds a whole page of objects in memory.
type watch struct {
	path      string
	selectors url.Values
	stop      context.CancelFunc
	started   func() // called when the watch is established or has failed

	mu        sync.Mutex     // guards the rest
	summaries map[string]any // by namespace and name
	err       error          // why the summaries are unknown
}

// A view reads from the watches for one set of facts.
type view struct {
	apiServer *apiServer
	deadline  time.Time // how long to wait for new watches
	used      map[*watch]bool
}

// watched returns the summaries of a collection. The first call starts a watch, which runs until ctx is done or
// a view no longer uses it.
func watched[T object[S], S any](ctx context.Context, v *view, path string, selectors url.Values) ([]S, error) {
	key := path + "?" + selectors.Encode()
	w := v.apiServer.watches[key]
	if w == nil {
		ctx, stop := context.WithCancel(ctx)
		starting, started := context.WithDeadline(ctx, v.deadline)
		w = &watch{path: path, selectors: selectors, stop: stop, started: started, err: errors.New("no response yet")}
		v.apiServer.watches[key] = w
		go runWatch[T](ctx, v.apiServer, w)
		<-starting.Done()
	}
	v.used[w] = true

	w.mu.Lock()
	defer w.mu.Unlock()
	out := make([]S, 0, len(w.summaries))
	for _, summary := range w.summaries {
		out = append(out, summary.(S))
	}
	return out, w.err
}

// stopUnusedWatches stops the watches from which the view has not read.
func (v *view) stopUnusedWatches() {
	for key, w := range v.apiServer.watches {
		if !v.used[w] {
			w.stop()
			delete(v.apiServer.watches, key)
		}
	}
}

func (w *watch) publish(summaries map[string]any, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.summaries = summaries
	w.err = err
	w.started()
}

// runWatch lists the collection and follows its changes. After a failure it starts over.
func runWatch[T object[S], S any](ctx context.Context, s *apiServer, w *watch) {
	pauses := backoff.New(time.Second, 20*time.Second)
	for {
		summaries := map[string]any{}
		version, err := list(ctx, s, w.path, w.selectors, func(o *T) { summaries[(*o).meta().key()] = (*o).summary() })
		for err == nil {
			query := url.Values{
				"watch":               {"true"},
				"allowWatchBookmarks": {"true"},
				"resourceVersion":     {version},
				"timeoutSeconds":      {fmt.Sprint(watchTimeout.Seconds())},
			}
			maps.Copy(query, w.selectors)
			start := time.Now()
			err = s.read(ctx, w.path, query, watchTimeout+requestTimeout, func(d *json.Decoder) (err error) {
				w.publish(summaries, nil)
				version, err = applyEvents[T](d, w, version)
				return err
			})
			if time.Since(start) > time.Second {
				pauses.Reset()
			} else if err == nil {
				err = fmt.Errorf("%s: the watch ended immediately", w.path)
			}
		}

		w.publish(nil, err)
		if !pauses.Wait(ctx) {
			return
		}
	}
}

// applyEvents updates the summaries until the response ends, and returns the last resource version.
func applyEvents[T object[S], S any](d *json.Decoder, w *watch, version string) (string, error) {
	for {
		var event struct {
			Type   string
			Object T
		}
		switch err := d.Decode(&event); {
		case errors.Is(err, io.EOF):
			return version, nil
		case event.Type == "ERROR":
			return "", errors.New("the watch has expired")
		case err != nil:
			return "", err
		}

		m := event.Object.meta()
		version = m.ResourceVersion
		w.mu.Lock()
		switch event.Type {
		case "ADDED", "MODIFIED":
			w.summaries[m.key()] = event.Object.summary()
		case "DELETED":
			delete(w.summaries, m.key())
		}
		w.mu.Unlock()
	}
}
