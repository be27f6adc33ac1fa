// Package admission judges the effect of a write before it is proposed. It refuses a write whose
// objects Istio would refuse, and warns of intents that are legal but unwise.
//
// write.go has the check of a write, and findings.go runs Istio's analyzers for it. warning.go
// lists all warnings, and the other files have those about one kind of intent, or about ambient mode.
package admission
