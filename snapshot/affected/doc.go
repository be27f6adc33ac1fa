// Package affected finds the units and clusters whose output may change when intents change. It must account
// for every dependency that a unit's plan has on intents outside that unit.
package affected
