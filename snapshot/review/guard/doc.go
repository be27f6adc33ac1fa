// Package guard decides which writes need a confirmation. [Losses] reports removed protection and broken calls.
//
// It compares the policies of the affected pods before and after the write, once for each class of clusters. Package effect
// finds the broken calls. [FindGains] uses the same comparison to veto a revocation.
package guard
