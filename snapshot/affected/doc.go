// Package affected finds the units and clusters that a change of intents invalidates. It must
// know every dependency of a plan on other intents than its own unit.
package affected
