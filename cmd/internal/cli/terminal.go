package cli

import (
	"bufio"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

// IsTerminal reports whether stream, which is one of a command's standard streams, is a terminal.
func IsTerminal(stream any) bool {
	file, isFile := stream.(*os.File)
	return isFile && term.IsTerminal(int(file.Fd()))
}

// CanAsk reports whether a user would see a question, and could answer it.
func CanAsk(cmd *cobra.Command) bool {
	return IsTerminal(cmd.InOrStdin()) && IsTerminal(cmd.ErrOrStderr())
}

// Ask prints a question, and reports whether the user answers yes. An interrupt or the end of the input means no.
func Ask(cmd *cobra.Command, question string) bool {
	fmt.Fprint(cmd.ErrOrStderr(), question+" [y/N] ")
	answers := make(chan string, 1)
	go func() { // an interrupt does not end the read
		defer close(answers)
		if line, err := bufio.NewReader(cmd.InOrStdin()).ReadString('\n'); err == nil {
			answers <- strings.ToLower(strings.TrimSpace(line))
		}
	}()

	select {
	case answer, isAnswered := <-answers:
		if isAnswered {
			return answer == "y" || answer == "yes"
		}
	case <-cmd.Context().Done():
	}
	fmt.Fprintln(cmd.ErrOrStderr())
	return false
}
