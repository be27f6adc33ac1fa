package document

// maxMisspelling is the maximum edit distance at which a long name is considered a misspelling.
const maxMisspelling = 3

// FindSimilar returns the names in known with the smallest edit distance to name, in their original order. It
// returns nil if no name is close enough for name to be a typo.
func FindSimilar(name string, known []string) (similar []string) {
	least := min(1+len(name)/6, maxMisspelling)
	for _, k := range known {
		if len(k) > len(name)+least || len(name) > len(k)+least {
			continue
		}
		switch distance := editDistance(name, k); {
		case distance < least:
			least = distance
			similar = []string{k}
		case distance == least:
			similar = append(similar, k)
		}
	}
	return similar
}

// editDistance returns the number of insertions, deletions, substitutions and adjacent transpositions that turn
// a into b.
func editDistance(a, b string) int {
	older := make([]int, len(b)+1)
	previous := make([]int, len(b)+1)
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		older, previous, row = previous, row, older
		row[0] = i + 1
		for j := range len(b) {
			row[j+1] = 1 + min(previous[j], previous[j+1], row[j])
			if a[i] == b[j] {
				row[j+1] = previous[j]
			} else if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				row[j+1] = min(row[j+1], older[j-1]+1)
			}
		}
	}
	return row[len(b)]
}
