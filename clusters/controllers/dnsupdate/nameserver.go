package dnsupdate

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"
	"golang.org/x/time/rate"

	"github.com/meshwright/meshwright/api/response"
)

const (
	messageTimeout = 5 * time.Second // to connect, and for each message
	tsigFudge      = 300             // allowed clock skew, in seconds
)

// markPrefix is the prefix of the name of the TXT record that marks a name as ours. The mark needs a separate
// name, because a name with a CNAME record can't have other records.
const markPrefix = "_meshwright."

// addressTypes are the types of the records that a published name can have.
var addressTypes = []uint16{dns.TypeA, dns.TypeAAAA, dns.TypeCNAME}

// nameServer is the primary name server of one zone.
type nameServer struct {
	zone     ZoneSettings
	mark     string        // text of the TXT record
	limiter  *rate.Limiter // limits the message rate
	isLeader func() bool
	metrics  *metrics
}

var errNotLeader = errors.New("this node is no longer the store's leader")

// send signs and sends m, and returns the response, which must also be signed.
func (s *nameServer) send(ctx context.Context, m *dns.Msg) (*dns.Msg, error) {
	key, err := s.prepare(ctx, m)
	if err != nil {
		return nil, err
	}
	conn, err := s.connect(ctx)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	client := dns.Client{Timeout: messageTimeout, TsigSecret: map[string]string{key.name: key.secret}}
	answer, _, err := client.ExchangeWithConnContext(ctx, m, conn)
	if answer != nil {
		if refused := s.explainSignature(answer, key); refused != nil {
			return nil, refused
		}
	}
	if err == nil {
		err = s.explainCode(answer, key)
	} else {
		err = s.unreachable(err)
	}
	if err != nil {
		return nil, err
	}
	if answer.IsTsig() == nil {
		return nil, fmt.Errorf("the response from the name server for zone %s is not signed", s.zone.Name)
	}
	return answer, nil
}

// prepare waits for the rate limiter, and then sets up m to be signed. The key is read every time, so that it
// can be rotated without restarting the node.
func (s *nameServer) prepare(ctx context.Context, m *dns.Msg) (tsigKey, error) {
	if err := s.limiter.Wait(ctx); err != nil {
		return tsigKey{}, err
	}
	key, err := readKey(s.zone.KeyFile)
	if err != nil {
		return tsigKey{}, fmt.Errorf("read the TSIG key: %w", err)
	}
	if !s.isLeader() {
		return tsigKey{}, errNotLeader
	}
	m.SetTsig(key.name, key.algorithm, tsigFudge, time.Now().Unix())
	return key, nil
}

func (s *nameServer) connect(ctx context.Context) (*dns.Conn, error) {
	client := dns.Client{Net: "tcp", Timeout: messageTimeout}
	conn, err := client.DialContext(ctx, s.zone.Server)
	if err != nil {
		return nil, s.unreachable(err)
	}
	return conn, nil
}

func (s *nameServer) unreachable(err error) error {
	return fmt.Errorf("the name server for zone %s is unreachable: %w", s.zone.Name, reasonOf(err))
}

// reasonOf strips the addresses from a network error, because users who can read a status don't need to know
// them. The name server's address is in the log.
func reasonOf(err error) error {
	var lookup *net.DNSError
	var operation *net.OpError
	switch {
	case errors.As(err, &lookup):
		return errors.New(lookup.Err)
	case errors.As(err, &operation):
		return operation.Err
	}
	return err
}

// serial returns the serial number of the zone, which changes with its content.
func (s *nameServer) serial(ctx context.Context) (uint32, error) {
	m := new(dns.Msg)
	m.SetQuestion(dns.Fqdn(s.zone.Name), dns.TypeSOA)
	answer, err := s.send(ctx, m)
	if err != nil {
		return 0, err
	}
	for _, rr := range answer.Answer {
		if soa, ok := rr.(*dns.SOA); ok && answer.Authoritative {
			return soa.Serial, nil
		}
	}
	return 0, s.newRejection(dns.RcodeNotAuth, "is not authoritative for the zone")
}

// content holds the records of a zone that are relevant to publishing.
type content struct {
	serial  uint32
	marks   map[string]string   // texts of the marks, by published name
	records map[string][]string // the sorted address records of the requested names
	others  map[string]bool     // the requested names that have records of other types
}

// transfer transfers the zone, and returns all ownership marks and the records of the given names.
func (s *nameServer) transfer(ctx context.Context, names map[string]bool) (*content, error) {
	m := new(dns.Msg)
	m.SetAxfr(dns.Fqdn(s.zone.Name))
	key, err := s.prepare(ctx, m)
	if err != nil {
		return nil, err
	}
	conn, err := s.connect(ctx)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })() // aborts the transfer
	transfer := dns.Transfer{Conn: conn, ReadTimeout: messageTimeout, TsigSecret: map[string]string{key.name: key.secret}}
	messages, err := transfer.In(m, s.zone.Server)
	if err != nil {
		_ = conn.Close()
		return nil, s.unreachable(err)
	}
	c := &content{marks: map[string]string{}, records: map[string][]string{}, others: map[string]bool{}}
	for message := range messages { // the transfer closes the channel
		if message.Error != nil {
			err = message.Error
		}
		for _, rr := range message.RR {
			c.add(rr, names)
		}
	}
	switch {
	case err != nil && strings.Contains(err.Error(), "rcode"): // package dns has no typed error for this
		return nil, s.newRejection(dns.RcodeNotAuth, "refused the zone transfer: allow transfers for the TSIG key %s", key)
	case err != nil:
		return nil, s.unreachable(err)
	}
	for _, records := range c.records {
		slices.Sort(records)
	}
	return c, nil
}

func (c *content) add(rr dns.RR, names map[string]bool) {
	header := rr.Header()
	name := strings.TrimSuffix(dns.CanonicalName(header.Name), ".")
	switch marked, isMark := strings.CutPrefix(name, markPrefix); {
	case isMark && header.Rrtype == dns.TypeTXT:
		c.marks[marked] = strings.Join(rr.(*dns.TXT).Txt, "")
	case header.Rrtype == dns.TypeSOA:
		c.serial = rr.(*dns.SOA).Serial
	case !names[name]:
	case slices.Contains(addressTypes, header.Rrtype):
		header.Name = dns.CanonicalName(header.Name)
		if cname, ok := rr.(*dns.CNAME); ok {
			cname.Target = dns.CanonicalName(cname.Target)
		}
		c.records[name] = append(c.records[name], rr.String())
	case header.Rrtype != dns.TypeRRSIG && header.Rrtype != dns.TypeNSEC: // these types may coexist with a CNAME
		c.others[name] = true
	}
}

// change is the update of one name.
type change struct {
	name    string
	records []response.DNSRecord // the desired records; empty if the name is being withdrawn
	isOurs  bool                 // the name has our mark
}

// update applies changes atomically.
func (s *nameServer) update(ctx context.Context, changes []change) error {
	m := s.newUpdate(changes)
	if m.Len() > dns.MaxMsgSize-512 { // leaves room for the signature
		return &rejection{codeTooLarge, "the name has more addresses than a DNS message can hold"}
	}
	_, err := s.send(ctx, m)
	switch refused := (*rejection)(nil); {
	case err == nil:
		s.metrics.updates.WithLabelValues(s.zone.Name, "accepted").Inc()
	case errors.As(err, &refused):
		s.metrics.updates.WithLabelValues(s.zone.Name, "refused").Inc()
	default:
		s.metrics.updates.WithLabelValues(s.zone.Name, "failed").Inc()
	}
	return err
}

// newUpdate returns the update message for changes. Its prerequisites make the name server refuse the update if
// a name belongs to someone else.
func (s *nameServer) newUpdate(changes []change) *dns.Msg {
	m := new(dns.Msg)
	m.SetUpdate(dns.Fqdn(s.zone.Name))
	m.Compress = true
	for _, c := range changes {
		mark := &dns.TXT{Hdr: newHeader(markPrefix+c.name, dns.TypeTXT, s.zone.TTL), Txt: []string{s.mark}}
		addresses := make([]dns.RR, len(addressTypes))
		for i, t := range addressTypes {
			addresses[i] = &dns.ANY{Hdr: newHeader(c.name, t, 0)}
		}
		switch {
		case c.isOurs:
			m.Used([]dns.RR{dns.Copy(mark)})
			m.RemoveRRset(addresses)
		case isAlias(c.records):
			m.RRsetNotUsed([]dns.RR{mark})
			m.NameNotUsed(addresses[:1]) // if the name had other records, the name server would silently ignore the CNAME
		default:
			m.RRsetNotUsed([]dns.RR{mark})
			m.RRsetNotUsed(addresses)
		}
		if len(c.records) == 0 {
			m.RemoveRRset([]dns.RR{mark})
			continue
		}
		m.Insert(append(resourceRecords(c.name, s.zone.TTL, c.records), mark))
	}
	return m
}
