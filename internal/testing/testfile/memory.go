package testfile

// Memory is an in-memory file.
type Memory struct{ data []byte }

// Load returns the content.
func (m *Memory) Load() ([]byte, error) { return m.data, nil }

// Store replaces the content.
func (m *Memory) Store(data []byte) error {
	m.data = data
	return nil
}
