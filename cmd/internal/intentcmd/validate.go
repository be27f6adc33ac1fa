package intentcmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

const validateLong = `Check files without a server. The code of a server writes them to an empty store in memory, so they pass the same
checks: fields, references, conflicts, Istio's validation of the generated objects, and the size limits. All
errors and warnings are printed with their files and lines.

If the files describe any cluster, they must describe each cluster that they name, and likewise for groups and
services. Add the missing files with another -f. If they describe none, validate assumes that the server has them, and
lists all that it could not check.

Only a server can check conflicts with stored objects, your role, a project's grants and quota, its own settings, and
the need for confirmation. ` + "`meshwright diff`" + ` asks it, and needs only the role viewer.

The exit code is 0 if there is no error, and 2 otherwise.`

func newValidate() *cobra.Command {
	var files fileFlags
	cmd := &cobra.Command{
		Use:   "validate -f FILE",
		Short: "Check files without a server",
		Long:  validateLong,
		Example: "  meshwright validate -f deploy/example/fleet.yaml\n" +
			"  meshwright validate -f intents -R --strict   # in CI, where a misspelled app must fail",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			read, _, err := files.read(cmd)
			if err != nil {
				return err
			}
			report, err := validate(cmd.Context(), read)
			if err != nil {
				return err
			}
			return report.print(cmd.OutOrStdout(), files.isStrict)
		},
	}
	files.addTo(cmd)
	cmd.Flags().Lookup("strict").Usage = "Take warnings for errors, such as that about a misspelled app, and refuse documents of EMCO that would be skipped."
	return cmd
}

// validationReport is the result of validate. Errors and warnings begin with their places, if they have any.
type validationReport struct {
	objects                     int
	errors, warnings, unchecked []string
}

const onlyServer = "Only a server can check conflicts with stored objects, roles, grants, quotas and the need for confirmation: run `meshwright diff`."

// print writes the report, and returns an error if the files must be corrected.
func (r *validationReport) print(w io.Writer, isStrict bool) error {
	if isStrict {
		r.errors, r.warnings = append(r.errors, r.warnings...), nil
	}
	printSorted := func(label string, lines []string) int {
		slices.SortFunc(lines, natural.Compare)
		lines = slices.Compact(lines)
		for _, line := range lines {
			fmt.Fprintf(w, "%s: %s\n", label, cleanLine(strings.ReplaceAll(line, "\n", " ")))
		}
		return len(lines)
	}
	errors, warnings, unchecked := printSorted("error", r.errors), printSorted("warning", r.warnings), printSorted("not checked", r.unchecked)
	if errors > 0 {
		return cli.Usagef("the files have %s", count(errors, "error"))
	}
	verdict := "An empty store accepts the %s, with %s.\n"
	if unchecked > 0 {
		verdict = "The %s could be checked only in part, with no error and %s.\n"
	}
	_, err := fmt.Fprintf(w, verdict+onlyServer+"\n", count(r.objects, "object"), count(warnings, "warning"))
	return err
}
