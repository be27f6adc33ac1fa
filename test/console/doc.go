// Package console tests the web console in a real browser, with real nodes. make test-console
// runs the tests, and make screenshots updates the screenshots in the documentation.
package console
