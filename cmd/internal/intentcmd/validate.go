package intentcmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/warning"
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
whether the change needs confirmation. It also refuses some warnings, such as a missing targetPort, unless it already
stores them. For these checks, run ` + "`meshwright apply --dry-run`" + `, which requires only the viewer role.

Each warning ends with its name and object in brackets. To accept a known warning, copy these two words into a file,
as in "NoClients service/shop/prod/cart", and specify the file with --accept-file. A # starts a comment. The names are
listed in ` + "`meshwright help reference/warnings`" + `.

The exit code is 0 if the files have no errors, and 2 otherwise.`

// validateGCPercent trades memory for CPU time: most of what the command allocates stays in use until it exits.
const validateGCPercent = 300

func newValidate() *cobra.Command {
	var files fileFlags
	var acceptFiles []string
	cmd := &cobra.Command{
		Use:   "validate -f FILE",
		Short: "Validate files without contacting the hub",
		Long:  validateLong,
		Example: "  meshwright validate -f intents.yaml\n" +
			"  meshwright validate -f intents -R --strict   # in CI, where a misspelled app must fail",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cli.SetGCPercent(validateGCPercent)
			accepted, err := readAcceptFiles(acceptFiles)
			if err != nil {
				return cli.Usagef("%w", err)
			}
			read, _, err := files.read(cmd)
			if err != nil {
				return err
			}
			report, err := validate(cmd.Context(), read)
			if err != nil {
				return err
			}
			return report.print(cmd.OutOrStdout(), accepted, files.isStrict)
		},
	}
	files.addInputTo(cmd)
	cmd.Flags().StringArrayVar(&acceptFiles, "accept-file", nil,
		"A `file` with the NAME and OBJECT of one warning per line. These warnings are not errors, even with --strict.")
	cmd.Flags().BoolVar(&files.isStrict, "strict", false,
		"Treat warnings, such as a misspelled app name, as errors, unless they only say that access is revoked, they describe a default, or the hub decides about them. Reject EMCO documents that would be skipped.")
	return cmd
}

// validationReport is the result of validate. Each error and warning begins with its file position, if it has
// one.
type validationReport struct {
	objects           int
	errors, unchecked []string
	warnings          []warning.Warning
}

func oneLine(message string) string { return cleanLine(strings.ReplaceAll(message, "\n", " ")) }

// lenientWarnings are never errors, so that a pipeline doesn't hold up a revocation.
var lenientWarnings = []warning.Name{
	// These follow from revoking the last client or rule, or a client's access to some clusters.
	warning.NoClients, warning.AllowRuleDenied, warning.ClientSharesRoutes,

	// These may be in order, and the documents can't show that: most pods have no peers, and the hub doesn't see their proxyMetadata.
	warning.IdleTimeoutCapped, warning.PeersRefused,

	// The hub refuses these faults if they are new, and only the hub knows whether they are already stored.
	warning.AudiencesMissing, warning.ClientMatchesGateway, warning.OutsideLimitIgnored, warning.TargetPortMissing,
	warning.TokenNotRequired, warning.ValueNeverMatches, warning.VersionUnpinned,
}

// print writes the report, and returns an error if the files must be corrected.
func (r *validationReport) print(w io.Writer, accepted map[warningID]bool, isStrict bool) error {
	errorLines := slices.Clone(r.errors)
	var warningLines, acceptedLines []string
	for _, found := range r.warnings {
		line := fmt.Sprintf("%s [%s]", found, idOf(found))
		switch {
		case accepted[idOf(found)]:
			acceptedLines = append(acceptedLines, line)
		case isStrict && !slices.Contains(lenientWarnings, found.Name):
			errorLines = append(errorLines, line)
		default:
			warningLines = append(warningLines, line)
		}
	}

	printSorted := func(label string, lines []string) int {
		slices.SortFunc(lines, natural.Compare)
		lines = slices.Compact(lines)
		for _, line := range lines {
			fmt.Fprintf(w, "%s: %s\n", label, oneLine(line))
		}
		return len(lines)
	}
	errors := printSorted("error", errorLines)
	warnings := printSorted("warning", warningLines)
	printSorted("accepted", acceptedLines)
	unchecked := printSorted("not checked", r.unchecked)
	if errors > 0 {
		return cli.Usagef("the files have %s", cli.Count(errors, "error"))
	}
	verdict := "Validated %s against an empty store: no errors, %s.\n"
	if unchecked > 0 {
		verdict = "Partially validated %s: no errors, %s.\n"
	}
	_, err := fmt.Fprintf(w, verdict, cli.Count(r.objects, "object"), cli.Count(warnings, "warning"))
	return err
}
