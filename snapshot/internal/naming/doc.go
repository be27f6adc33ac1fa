// Package naming derives the names of generated objects, subsets and labels from intents. The names must stay
// stable, because changing one replaces objects in every cluster.
package naming
