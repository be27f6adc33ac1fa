// Package doctest runs the commands that README.md and docs/*/*.md show, and compares
// their output with the pages.
//
//	go test ./cmd/meshwright -run TestDocs            # all pages
//	go test ./cmd/meshwright -run TestDocs/quickstart # docs/tutorial/quickstart.md
//	go test ./cmd/meshwright -run TestDocs -update    # write the real output into the pages
//
// # How to write a page
//
// Put commands into a fenced code block that is tagged "console". A line that starts
// with "$ " is a command for bash. The command continues on the next line after a backslash,
// and up to the line EOF after <<EOF or <<'EOF'. These lines have no prompt, so that readers can
// paste them. The other lines are the command's output, standard error included:
//
//	```console
//	$ meshwright apply -f deploy/example/fleet.yaml
//	created   cluster edge/shop-1
//	...
//	```
//
// These parts of an output may vary from run to run:
//   - A line "..." stands for any number of lines, "..." within a line for any text.
//   - Times may differ, and so may identifiers, which are 16 or more hexadecimal
//     digits. A later command that names an identifier of the page
//     gets the real one.
//   - The space between the columns of a table may differ.
//   - The output of `meshwright status`, `meshwright admin members` and `grep ... FILE.log` may take
//     some seconds to match the page.
//
// To have -update fill in an output, write a line "?" under the command. A block
// that shows no output at all is run too, and each of its commands must succeed.
//
// A page is one shell session. It starts in an empty directory with a link to the
// repository's deploy folder. `meshwright server` and `make run` keep running, as they
// would in a terminal of their own. For a page with neither command, a node is already running. Write
// the default addresses: the test puts free ports in the place of those on loopback.
//
// Comments in the Markdown, which readers don't see, control the rest. Each one starts
// on a line of its own:
//
//	<!-- run by: TestName -->  leave the next block to this test, because it needs other programs
//	<!-- not run: REASON -->   don't run the next block: it needs systemd or a registry
//	<!-- run: COMMANDS -->     run these as well, one a line, without showing them
//	<!-- varies: WORDS -->     in the output of the next block, these words are interchangeable:
//	                           <!-- varies: leader ready --> for a list of members
//	<!-- file: NAME -->        save the next block, of whatever language, under this name
//	<!-- new session -->       start again as on a new page
//
// # Blocks that need other programs
//
// A system test gets the blocks that name it from [Blocks], and runs them in a [Session].
// The test fails if it leaves out a command.
//
//	blocks := doctest.Blocks(t, "docs/tasks/delivery.md")
//	s := doctest.NewSession(t, doctest.Config{Env: []string{"KUBECONFIG=" + kubeconfig}})
//	s.Replace("127.0.0.1:9018", restAddr)
//	s.Run(t, blocks[0].Commands...)
package doctest
