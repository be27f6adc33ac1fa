package raftstore

import (
	"context"
	"net/http"
	"sync"

	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

// HandleQuery registers answer as the handler for queries on topic, which other members send with
// [QueryMembers]. It must be called once per topic. Queries and answers are encoded as JSON.
func HandleQuery[Query, Answer any](s *Store, topic string, answer func(Query) Answer) {
	s.transport.HandleMembers("POST /queries/"+topic, transport.HandleJSON(func(_ context.Context, query Query) (any, error) {
		return answer(query), nil
	}))
}

// QueryMembers sends query on topic to all other members and returns their answers. silent lists the addresses
// of the members that did not respond.
func QueryMembers[Answer any](ctx context.Context, s *Store, topic string, query any) (answers []Answer, silent []string) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	var mu sync.Mutex // guards the results
	var queries sync.WaitGroup
	for _, m := range s.raftMembers() {
		if m.ID == s.transport.NodeID {
			continue
		}
		queries.Go(func() {
			var answer Answer
			err := s.transport.Call(ctx, http.MethodPost, m.Address, "/queries/"+topic, nil, query, &answer)
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				answers = append(answers, answer)
				return
			}
			if s.limiter.Allow("query " + string(m.ID)) {
				s.log.Warn("member did not respond to a query", "node", string(m.ID), "error", err)
			}
			silent = append(silent, addressOf(m))
		})
	}
	queries.Wait()
	return answers, silent
}
