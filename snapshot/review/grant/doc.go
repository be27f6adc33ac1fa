// Package grant checks a tenant's write against its project's grants ([v1.ProjectSpec]). Anything that the
// project does not grant is rejected.
//
// [CheckObjects] inspects every field of the objects that the write generates. fields.go defines a rule for
// each field, and a field without a rule is rejected.
//
// An intent may generate nothing today, but generate a forbidden object once an admin adds a cluster or a
// gateway. In the meantime it also reserves its names in the store. [CheckIntents] therefore applies the same
// grants to what the intents claim, independently of any cluster. TestClaimsCoverObjects fails if an object
// needs a grant that no claim requires.
package grant
