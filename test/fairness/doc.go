// Package fairness measures the latency of an honest tenant while another one floods the node.
package fairness
