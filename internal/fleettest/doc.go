// Package fleettest provides small and random fleets of clusters and intents, and retail chains of
// any size, for the tests of the packages that generate objects and keep snapshots.
package fleettest
