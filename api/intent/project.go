package intent

// ProjectPath returns the path of a project.
func ProjectPath(name string) Path { return Path("/v2/projects/" + name) }
