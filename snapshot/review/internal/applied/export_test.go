package applied

var MinIndexedPolicies = &minIndexedPolicies
