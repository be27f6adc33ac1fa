// Package grant checks a tenant's write against the grants of its project, [intent.ProjectSpec].
// Anything that the project does not grant is refused.
//
// [CheckObjects] reads every field of the objects that the write generates. fields.go has a rule for
// each field, and a field without a rule is refused.
//
// An intent may generate nothing today, and a forbidden object when an admin adds a cluster or a
// gateway. It also holds its names in the store meanwhile. So [CheckIntents] applies the same grants to
// the claims of intents, without a cluster. TestClaimsCoverObjects fails if an object needs a grant that
// no claim asks for.
package grant
