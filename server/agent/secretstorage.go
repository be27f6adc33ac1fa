package agent

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"

	"github.com/meshwright/meshwright/internal/backoff"
)

const (
	// stateLabel is set on the head Secret and on all parts. Its value is the head's name.
	stateLabel = "meshwright.io/agent-state"

	maxInlineBytes = 64 << 10  // a larger file is split into parts
	maxPartBytes   = 900 << 10 // Kubernetes limits a Secret to 1 MiB

	// storageTimeout limits each request, and therefore how long an unresponsive API server can delay an
	// update.
	storageTimeout = 10 * time.Second
)

var errOtherWriter = errors.New("another agent has changed the stored state, so this agent is stopping: run only one agent per cluster")

// secretStorage is a storage in the Secrets of the agent's namespace. One Secret, the head, contains the
// small files and names the parts of the large files. Parts never change, so an update of the head
// switches from one complete state to the next. DESIGN.md explains how it handles overlapping agents.
type secretStorage struct {
	client    rest.Interface
	metadata  metadata.ResourceInterface
	namespace string
	name      string // the name of the head Secret
	writer    string // identifies this process
	log       *slog.Logger
	stop      func(error) // stops the agent

	mu          sync.Mutex // guards the rest
	files       map[string]secretFile
	loadedWrite string // the ID of the last write before open
}

// secretFile is a file's entry in the head.
type secretFile struct {
	Data  []byte   `json:"data,omitempty"` // the head omits it if there are parts
	Parts []string `json:"parts,omitempty"`
}

func newSecretStorage(c Config, stop func(error)) (*secretStorage, error) {
	if c.Kubernetes == nil {
		return nil, errors.New("--state-secret requires access to Kubernetes: run the agent in a pod, or set --kubeconfig")
	}

	// client-go's typed clients would link the types of every API.
	scheme := runtime.NewScheme()
	scheme.AddKnownTypes(corev1.SchemeGroupVersion, &corev1.Secret{})
	metav1.AddToGroupVersion(scheme, corev1.SchemeGroupVersion)
	config := rest.CopyConfig(c.Kubernetes)
	config.APIPath = "/api"
	config.GroupVersion = &corev1.SchemeGroupVersion
	config.NegotiatedSerializer = serializer.NewCodecFactory(scheme).WithoutConversion()
	config.Timeout = storageTimeout
	config.QPS = -1
	client, err := rest.RESTClientFor(config)
	if err != nil {
		return nil, fmt.Errorf("create the API server client: %w", err)
	}
	metadataClient, err := metadata.NewForConfigAndClient(config, client.Client)
	if err != nil {
		return nil, fmt.Errorf("create the API server client: %w", err)
	}

	return &secretStorage{
		client: client, metadata: metadataClient.Resource(corev1.SchemeGroupVersion.WithResource("secrets")).Namespace(c.Namespace),
		namespace: c.Namespace, name: c.StateSecret, writer: rand.Text(), log: c.Logger, stop: stop,
	}, nil
}

// open reads all files into memory. It waits for the API server, which may start later than the agent after a power failure.
func (s *secretStorage) open(ctx context.Context) error {
	for pauses := backoff.New(time.Second, 5*time.Second); ; {
		err := s.load(ctx)
		if err == nil {
			return nil
		}
		s.log.Warn("the agent can't read its state, and will try again", "secret", s.namespace+"/"+s.name, "error", err.Error())
		if !pauses.Wait(ctx) {
			return ctx.Err()
		}
	}
}

func (s *secretStorage) load(ctx context.Context) error {
	s.files = map[string]secretFile{}
	s.loadedWrite = ""
	head, err := s.get(ctx, s.name)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return err
	}
	var index map[string]secretFile
	if json.Unmarshal(head.Data["files"], &index) != nil {
		return errors.New("the Secret does not contain an agent's state: delete it, or set another --state-secret")
	}
	s.loadedWrite = string(head.Data["write"])

	for name, file := range index {
		if len(file.Parts) > 0 {
			file.Data, err = s.readParts(ctx, file.Parts)
			if apierrors.IsNotFound(err) {
				s.log.Error("a stored file is incomplete, so the agent needs the hub to replace it", "file", name, "error", err.Error())
				continue
			}
			if err != nil {
				return err
			}
		}
		s.files[name] = file
	}
	return nil
}

func (s *secretStorage) readParts(ctx context.Context, names []string) (data []byte, _ error) {
	for _, name := range names {
		part, err := s.get(ctx, name)
		if err != nil {
			return nil, err
		}
		data = append(data, part.Data["part"]...)
	}
	return data, nil
}

func (s *secretStorage) read(name string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	file, exists := s.files[name]
	if !exists {
		return nil, fs.ErrNotExist
	}
	return file.Data, nil
}

func (s *secretStorage) glob(pattern string) (names []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name := range s.files {
		if matches, _ := path.Match(pattern, name); matches {
			names = append(names, name)
		}
	}
	return names
}

func (s *secretStorage) location(string) string { return "the Secret " + s.namespace + "/" + s.name }

func (s *secretStorage) write(name string, data []byte) error {
	return s.update(func(files map[string]secretFile) { files[name] = secretFile{Data: data} })
}

func (s *secretStorage) remove(name string) error {
	return s.update(func(files map[string]secretFile) { delete(files, name) })
}

// update stores a change of the files. It also restores any Secrets that somebody has deleted.
func (s *secretStorage) update(change func(map[string]secretFile)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	ctx := context.Background() // an agent that is stopping must still store a certificate that it has received
	head, err := s.headForUpdate(ctx)
	if err != nil {
		return err
	}
	// A list after the switch could include parts that the next agent is about to use.
	existing, err := s.listParts(ctx)
	if err != nil {
		return err
	}

	files := maps.Clone(s.files)
	change(files)
	created, err := s.createParts(ctx, files, existing)
	if err != nil {
		s.deleteParts(ctx, created)
		return err
	}
	if err := s.switchHead(ctx, head, files); err != nil {
		if apierrors.IsForbidden(err) || apierrors.IsInvalid(err) { // after other errors, the switch may have succeeded
			s.deleteParts(ctx, created)
		}
		return err
	}
	s.files = files

	for _, file := range files {
		existing = slices.DeleteFunc(existing, func(part string) bool { return slices.Contains(file.Parts, part) })
	}
	s.deleteParts(ctx, existing)
	return nil
}

// headForUpdate returns the current head, or a new head if none exists. If another agent has written the
// head, it stops this agent, which would otherwise overwrite a newer certificate or configuration.
func (s *secretStorage) headForUpdate(ctx context.Context) (*corev1.Secret, error) {
	head, err := s.get(ctx, s.name)
	if apierrors.IsNotFound(err) {
		return s.newSecret(s.name), nil
	}
	if err != nil {
		return nil, err
	}
	if last := string(head.Data["write"]); last != s.loadedWrite && !strings.HasPrefix(last, s.writer) {
		s.stop(errOtherWriter)
		return nil, errOtherWriter
	}
	return head, nil
}

// switchHead updates the head Secret to refer to files. It fails if the head has changed since it was read.
func (s *secretStorage) switchHead(ctx context.Context, head *corev1.Secret, files map[string]secretFile) error {
	index := map[string]secretFile{}
	for name, file := range files {
		if len(file.Parts) > 0 {
			file.Data = nil
		}
		index[name] = file
	}
	text, err := json.Marshal(index)
	if err != nil {
		return err
	}

	// The unique ID gives the head a new resourceVersion even if no file has changed.
	head.Data = map[string][]byte{"files": text, "write": []byte(s.writer + "/" + rand.Text())}
	if head.ResourceVersion == "" {
		return s.request("POST").Body(head).Do(ctx).Error()
	}
	return s.request("PUT").Name(s.name).Body(head).Do(ctx).Error()
}

func (s *secretStorage) listParts(ctx context.Context) (names []string, _ error) {
	list, err := s.metadata.List(ctx, metav1.ListOptions{
		LabelSelector: stateLabel + "=" + s.name,
		FieldSelector: "metadata.name!=" + s.name,
	})
	if err != nil {
		return nil, err
	}
	for _, part := range list.Items {
		names = append(names, part.Name)
	}
	return names, nil
}

// createParts splits each large file whose parts do not exist, and records the new parts in files.
// It returns their names even if it fails.
func (s *secretStorage) createParts(ctx context.Context, files map[string]secretFile, existing []string) (created []string, _ error) {
	isMissing := func(part string) bool { return !slices.Contains(existing, part) }
	for name, file := range files {
		isStored := len(file.Parts) > 0 && !slices.ContainsFunc(file.Parts, isMissing)
		if isStored || len(file.Data) <= maxInlineBytes {
			continue
		}
		file.Parts = nil
		for data := range slices.Chunk(file.Data, maxPartBytes) {
			part := s.newSecret(s.name + "-" + strings.ToLower(rand.Text()))
			part.Data = map[string][]byte{"part": data}
			part.Immutable = new(true)
			created = append(created, part.Name)
			file.Parts = append(file.Parts, part.Name)
			if err := s.request("POST").Body(part).Do(ctx).Error(); err != nil {
				return created, err
			}
		}
		files[name] = file
	}
	return created, nil
}

func (s *secretStorage) deleteParts(ctx context.Context, names []string) {
	for _, name := range names {
		if err := s.metadata.Delete(ctx, name, metav1.DeleteOptions{}); err != nil && !apierrors.IsNotFound(err) {
			s.log.Warn("the agent can't delete an unused Secret, and will try again after its next write",
				"secret", name, "error", err.Error())
			return
		}
	}
}

func (s *secretStorage) newSecret(name string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{stateLabel: s.name}}}
}

func (s *secretStorage) get(ctx context.Context, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	return secret, s.request("GET").Name(name).Do(ctx).Into(secret)
}

func (s *secretStorage) request(method string) *rest.Request {
	return s.client.Verb(method).Namespace(s.namespace).Resource("secrets")
}
