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

const validateLong = `Validate files without contacting the hub.

The command applies the files to an empty in-memory store, using the same code as the hub. It checks fields,
references, conflicts and size limits, and runs Istio's validation on the generated objects. All errors and warnings
are printed with their file and line.

If the files describe any cluster, they must describe every cluster that they refer to. The same applies to groups and
services. Add missing files with another -f. If the files describe no object of such a kind, the command assumes that
the objects exist on the hub, and lists what it could not check.

Only the hub can check conflicts with stored objects, your role, a project's grants and quota, the hub's settings, and
whether the change needs confirmation. For these checks, run ` + "`meshwright diff`" + `, which requires only the viewer role.

The exit code is 0 if the files have no errors, and 2 otherwise.`

func newValidate() *cobra.Command {
	var files fileFlags
	cmd := &cobra.Command{
		Use:   "validate -f FILE",
		Short: "Validate files without contacting the hub",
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
	cmd.Flags().Lookup("strict").Usage = "Treat warnings, such as a misspelled app name, as errors, and reject EMCO documents that would be skipped."
	return cmd
}

// validationReport is the result of validate. Each error and warning begins with its file position, if it has
// one.
type validationReport struct {
	objects                     int
	errors, warnings, unchecked []string
}

const onlyServer = "Only the hub can check conflicts with stored objects, roles, grants, quotas and whether the change needs confirmation. Run `meshwright diff` for these checks."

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
	verdict := "Validated %s against an empty store: no errors, %s.\n"
	if unchecked > 0 {
		verdict = "Partially validated %s: no errors, %s.\n"
	}
	_, err := fmt.Fprintf(w, verdict+onlyServer+"\n", count(r.objects, "object"), count(warnings, "warning"))
	return err
}
