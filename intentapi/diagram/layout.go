package diagram

import (
	"cmp"
	"slices"
)

// A layout places boxes in columns, so that calls lead from left to right. The text of each arrow has a place
// of its own between its ends, like a box, and an arrow that passes a column gets a free place there.
type layout struct {
	items   []item
	columns [][]int // the items of each column, from top to bottom
}

// item is something that has a place: a box, the text of an arrow, or a point where an arrow passes.
type item struct {
	width, height float64
	x, y          float64 // the center
	column        int
	before, after []int // the items to which it is connected
}

// The gaps between items, in pixels.
const (
	columnGap = 36
	rowGap    = 30
)

// newLayout places boxes of these sizes, and the texts of arrows between them. It returns the items: first
// the boxes, and for each arrow those that it goes through, from the caller to the called box.
func newLayout(boxes, texts []item, arrows []arrow) (l *layout, routes [][]int) {
	l = &layout{items: slices.Clone(boxes)}
	columns := longestPaths(len(boxes), arrows)
	for i := range boxes {
		l.items[i].column = 2 * columns[i]
	}
	for i, a := range arrows {
		route := []int{a.from}
		from, to := l.items[a.from].column, l.items[a.to].column
		step := cmp.Compare(to, from)
		if step == 0 { // both in one column, or an app that calls itself: the text is beside them
			l.items = append(l.items, texts[i])
			l.items[len(l.items)-1].column = from + 1
			routes = append(routes, append(route, len(l.items)-1, a.to))
			continue
		}
		for column := from + step; column != to; column += step {
			point := item{width: 1, height: 8}
			if column == from+step {
				point = texts[i]
			}
			point.column = column
			l.items = append(l.items, point)
			route = append(route, len(l.items)-1)
		}
		routes = append(routes, append(route, a.to))
	}
	for _, route := range routes {
		for i := range route[1:] {
			l.connect(route[i], route[i+1])
		}
	}
	l.order()
	l.place()
	return l, routes
}

func (l *layout) connect(a, b int) {
	if l.items[a].column > l.items[b].column {
		a, b = b, a
	}
	l.items[a].after = append(l.items[a].after, b)
	l.items[b].before = append(l.items[b].before, a)
}

// longestPaths returns the column of each box: one more than the largest of its callers. Arrows that close a
// circle don't count.
func longestPaths(boxes int, arrows []arrow) []int {
	next := make([][]int, boxes)
	for _, a := range arrows {
		next[a.from] = append(next[a.from], a.to)
	}
	const isOpen, isDone = 1, 2
	state, forward := make([]int, boxes), make([][]int, boxes)
	var order []int
	var visit func(i int)
	visit = func(i int) {
		state[i] = isOpen
		for _, to := range next[i] {
			if state[to] == isOpen {
				continue
			}
			forward[i] = append(forward[i], to)
			if state[to] == 0 {
				visit(to)
			}
		}
		state[i] = isDone
		order = append(order, i)
	}
	for i := range boxes {
		if state[i] == 0 {
			visit(i)
		}
	}
	columns := make([]int, boxes)
	for _, i := range slices.Backward(order) {
		for _, to := range forward[i] {
			columns[to] = max(columns[to], columns[i]+1)
		}
	}
	for i, to := range forward { // those whom nobody calls stand next to the boxes that they call
		isCalled := slices.ContainsFunc(forward, func(others []int) bool { return slices.Contains(others, i) })
		if len(to) > 0 && !isCalled {
			columns[i] = columns[slices.MinFunc(to, func(a, b int) int { return cmp.Compare(columns[a], columns[b]) })] - 1
		}
	}
	return columns
}

// order sorts each column by the places of the items to which it is connected, back and forth, so that few
// arrows cross.
func (l *layout) order() {
	for i, it := range l.items {
		for len(l.columns) <= it.column {
			l.columns = append(l.columns, nil)
		}
		l.columns[it.column] = append(l.columns[it.column], i)
	}
	for range 12 {
		for _, column := range l.columns {
			l.sort(column, func(i int) []int { return l.items[i].before })
		}
		for _, column := range slices.Backward(l.columns) {
			l.sort(column, func(i int) []int { return l.items[i].after })
		}
	}
}

func (l *layout) sort(column []int, neighbors func(int) []int) {
	for row, i := range column {
		l.items[i].y = float64(row)
	}
	rank := map[int]float64{}
	for _, i := range column {
		rank[i] = l.mean(neighbors(i), l.items[i].y)
	}
	slices.SortStableFunc(column, func(a, b int) int { return cmp.Compare(rank[a], rank[b]) })
	for row, i := range column {
		l.items[i].y = float64(row)
	}
}

// mean returns the mean height of some items, or another value if there are none.
func (l *layout) mean(items []int, otherwise float64) float64 {
	if len(items) == 0 {
		return otherwise
	}
	sum := 0.0
	for _, i := range items {
		sum += l.items[i].y
	}
	return sum / float64(len(items))
}

// place computes coordinates. It moves each item toward those to which it is connected, and then apart from
// its neighbors in the column.
func (l *layout) place() {
	x := 0.0
	for _, column := range l.columns {
		width, y := 0.0, 0.0
		for _, i := range column {
			it := &l.items[i]
			width = max(width, it.width)
			it.y = y + it.height/2
			y += it.height + rowGap
		}
		for _, i := range column {
			l.items[i].x = x + width/2
		}
		if len(column) > 0 {
			x += width + columnGap
		}
	}
	for range 24 {
		for _, column := range l.columns {
			l.align(column)
		}
		for _, column := range slices.Backward(l.columns) {
			l.align(column)
		}
	}
}

// align moves the items of a column to the mean height of their neighbors, as far as the gaps allow.
func (l *layout) align(column []int) {
	if len(column) == 0 {
		return
	}
	wanted := make([]float64, len(column))
	for n, i := range column {
		it := &l.items[i]
		wanted[n] = l.mean(slices.Concat(it.before, it.after), it.y)
	}
	// Items that would overlap form a block, which is placed at the mean of the preferred positions of its items.
	type block struct{ start, size, sum float64 }
	var blocks []block
	var offsets []float64 // of each item in its block
	var members []int     // the number of items in each block
	for n, i := range column {
		height := l.items[i].height + rowGap
		blocks = append(blocks, block{wanted[n] - height/2, height, wanted[n] - height/2})
		offsets, members = append(offsets, 0), append(members, 1)
		for last := len(blocks) - 1; last > 0 && blocks[last-1].start+blocks[last-1].size > blocks[last].start; last-- {
			a, b := &blocks[last-1], blocks[last]
			for k := n - members[last] + 1; k <= n; k++ {
				offsets[k] += a.size
			}
			a.sum += b.sum - float64(members[last])*a.size
			a.size += b.size
			members[last-1] += members[last]
			a.start = a.sum / float64(members[last-1])
			blocks, members = blocks[:last], members[:last]
		}
	}
	n := 0
	for b, count := range members {
		for range count {
			it := &l.items[column[n]]
			it.y = blocks[b].start + offsets[n] + (it.height+rowGap)/2
			n++
		}
	}
}
