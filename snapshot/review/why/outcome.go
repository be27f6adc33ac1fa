package why

import (
	"fmt"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

func passes(format string, args ...any) response.Outcome {
	return response.Outcome{Verdict: response.VerdictAllowed, Message: fmt.Sprintf(format, args...)}
}

func allowed(cause response.Cause, by intent.Path, format string, args ...any) response.Outcome {
	return response.Outcome{Verdict: response.VerdictAllowed, Cause: cause, DecidedBy: by, Message: fmt.Sprintf(format, args...)}
}

func refused(cause response.Cause, by intent.Path, fix, format string, args ...any) response.Outcome {
	return response.Outcome{Verdict: response.VerdictRefused, Cause: cause, DecidedBy: by, Fix: fix, Message: fmt.Sprintf(format, args...)}
}

func unknown(cause response.Cause, by intent.Path, fix, format string, args ...any) response.Outcome {
	return response.Outcome{Verdict: response.VerdictUnknown, Cause: cause, DecidedBy: by, Fix: fix, Message: fmt.Sprintf(format, args...)}
}

func shutOut(record *intent.Object) response.Outcome {
	cluster := record.Path
	return refused(response.CauseQuarantined, cluster,
		"An admin can release the cluster: `meshwright cluster release "+cluster.ShortClusterName()+"`.", "%s is %s",
		cluster.ShortClusterName(), record.ShutOutReason())
}

// unlessUnevaluated returns o, or an unknown outcome if all contains any objects, since they may change the
// result.
func unlessUnevaluated(o response.Outcome, all []response.Unevaluated) response.Outcome {
	if len(all) == 0 {
		return o
	}
	return unknown(response.CauseNotEvaluated, all[0].Intent, "", "%s; apart from that, %s", all[0].Text, o.Message)
}

func connectFix(cluster string) string {
	return "Bring " + cluster + " up to date: `meshwright status " + cluster + "` shows what it is missing."
}
