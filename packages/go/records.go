package ottla

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"
)

// Record is a record to produce, or the properties that a record must have. Fields with the zero value are not set.
//
// In Key, Value and the values of headers, a string is sent as UTF-8, a []byte as it is, [Null] as null, and anything
// else as JSON. In a match, a map or struct is compared with the record's JSON, which can have more properties.
// A struct compares all its fields: one that omitempty leaves out must be missing or zero. A map compares only some.
// A value that JSON cannot hold, such as a struct with data in unexported fields, is an error.
//
// In a match, a *regexp.Regexp or a func(T) bool can stand for a key, a value, a header, or an element of a map or
// slice in them. The function gets what is at its place, decoded as T. A value of another type does not match,
// and is an error if the result is empty without its record.
type Record struct {
	Key       any
	Value     any
	Headers   []Header
	Partition *int
	Timestamp time.Time
	// Schema encodes the value with a schema of the registry; KeySchema, the key.
	Schema    *Schema
	KeySchema *Schema
	// Offset is only for a match.
	Offset *int64
	// Where is only for a match: a condition in addition to the other fields.
	Where func(ReceivedRecord) bool
}

// Header is a header of a [Record].
type Header struct {
	Key   string
	Value any
}

// Schema selects a schema of the registry. The zero value is the latest version of the topic's subject.
type Schema struct {
	Subject string `json:"subject,omitempty"`
	Version int    `json:"version,omitempty"`
	ID      int    `json:"id,omitempty"`
	// Message names a Protobuf message other than the first.
	Message string `json:"message,omitempty"`
}

// Null is a key or value that is null, such as the value of a tombstone.
var Null any = []byte(nil)

// ProducedRecord is the position of a stored record.
type ProducedRecord struct {
	Partition int   `json:"partition"`
	Offset    int64 `json:"offset"`
}

// ReceivedRecord is a record of a topic.
type ReceivedRecord struct {
	Topic           string `json:"topic"`
	Partition       int    `json:"partition"`
	Offset          int64  `json:"offset"`
	TimestampMillis int64  `json:"timestamp"`
	// Key and Value are empty for null, where KeyBytes and ValueBytes are nil.
	Key        string `json:"key"`
	Value      string `json:"value"`
	KeyBytes   []byte `json:"keyBytes"`
	ValueBytes []byte `json:"valueBytes"`
	// Headers has the last value of each header, and HeaderList all headers in their order.
	Headers    map[string]string `json:"headers"`
	HeaderList []ReceivedHeader  `json:"headerList"`
	// DecodedKey and DecodedValue are set if there is a schema in the registry. Their numbers are json.Number.
	DecodedKey   any    `json:"decodedKey"`
	DecodedValue any    `json:"decodedValue"`
	KeySchemaID  int    `json:"keySchemaId"`
	SchemaID     int    `json:"schemaId"`
	DecodeError  string `json:"decodeError"`
}

// ReceivedHeader is a header of a [ReceivedRecord].
type ReceivedHeader struct {
	Key        string `json:"key"`
	Value      string `json:"value"`
	ValueBytes []byte `json:"valueBytes"`
}

func (e encoder) record(r Record) (object, error) {
	result := object{}.set("partition", r.Partition).set("offset", r.Offset).
		set("schema", r.Schema).set("keySchema", r.KeySchema)
	err := errors.Join(e.content(result, "key", r.Key, r.KeySchema != nil), e.content(result, "value", r.Value, r.Schema != nil))
	var headers []object
	for _, header := range r.Headers {
		each := object{"key": header.Key}
		err = errors.Join(err, e.check(reflect.ValueOf(header.Key), "the key of a header", 0), e.content(each, "value", header.Value, false))
		headers = append(headers, each)
	}
	if !r.Timestamp.IsZero() {
		result["timestamp"] = r.Timestamp.UnixMilli()
	}
	if r.Where != nil && e.predicates == nil {
		err = errors.Join(err, errors.New("a record to produce cannot have Where"))
	} else if r.Where != nil {
		result["where"] = e.predicates.put("record", "a function", func(q question) verdict { return verdict{holds: r.Where(q.Record)} })
	}
	if err != nil {
		return nil, fmt.Errorf("ottla: %w", err)
	}
	return result.set("headers", headers), nil
}

func (e encoder) records(records []Record) (result []object, err error) {
	result = make([]object, len(records))
	for i, record := range records {
		if result[i], err = e.record(record); err != nil {
			return nil, err
		}
	}
	return result, nil
}

// Produce appends records. A missing topic is created.
func (b *Broker) Produce(ctx context.Context, topic string, records ...Record) ([]ProducedRecord, error) {
	var result struct {
		Records []ProducedRecord `json:"records"`
	}
	list, err := encoder{}.records(records)
	if err == nil {
		err = b.call(ctx, "produce", object{"topic": topic, "records": list}, &result)
	}
	return result.Records, err
}

// Records returns the committed records of a topic, by partition and offset.
func (b *Broker) Records(ctx context.Context, topic string) ([]ReceivedRecord, error) {
	return b.read(ctx, "records", object{"topic": topic}, nil)
}

// MatchingRecords returns only those that match.
func (b *Broker) MatchingRecords(ctx context.Context, topic string, match Record) ([]ReceivedRecord, error) {
	return b.read(ctx, "records", object{"topic": topic}, match)
}

// CheckReads returns an error if a read has overlooked the records of a topic with a similar name, or its match has
// another encoding. The read cannot tell, because the application may still create the topic.
// [Start], [Broker.ReportTo] and [Broker.Close] call it at the end.
func (b *Broker) CheckReads(ctx context.Context) error {
	b.hasUncheckedReads.Store(false)
	return b.call(ctx, "checkReads", object{}, nil)
}

// WaitForRecords waits for matching records; earlier ones count too. It takes [Count], [Exact] and [During].
func (b *Broker) WaitForRecords(ctx context.Context, topic string, match Record, options ...WaitOption) ([]ReceivedRecord, error) {
	return b.read(ctx, "waitForRecords", object{"topic": topic}.with(options), match)
}

// WaitForEach waits for one record for each match, in their order. It takes [AnyOrder], [Exact] and [During].
func (b *Broker) WaitForEach(ctx context.Context, topic string, matches []Record, options ...WaitOption) ([]ReceivedRecord, error) {
	return b.read(ctx, "waitForRecords", object{"topic": topic}.with(options), matches)
}

// read takes a Record, a []Record or nil as the match.
func (b *Broker) read(ctx context.Context, operation string, parameters object, match any) ([]ReceivedRecord, error) {
	var misfit error
	e := encoder{predicates{}, true}
	found, err := b.readWith(ctx, e, operation, parameters, match, func(v verdict) bool {
		misfit = cmp.Or(misfit, v.misfit)
		return v.holds
	})
	switch {
	case err != nil && misfit != nil:
		return nil, fmt.Errorf("%w\n%v", err, misfit)
	case err != nil && e.predicates.hasOmitted() && strings.Contains(err.Error(), "expected missing or"):
		return nil, fmt.Errorf("%w\n%s", err, omittedAdvice)
	case err != nil || len(found) > 0 || misfit == nil && !e.predicates.hasOmitted():
		return found, err
	}
	// A zero field can also be meant as any value. A record that differs in another property does not matter.
	mayHold := func(v verdict) bool { return v.holds || v.misfit != nil }
	undecided, err := b.readWith(ctx, encoder{predicates{}, false}, "records", object{"topic": parameters["topic"]}, match, mayHold)
	switch {
	case err != nil:
		return nil, err
	case len(undecided) == 0:
		return found, nil
	case misfit != nil:
		return nil, fmt.Errorf("ottla: it is unknown whether a record matches: %w; correct the type, or use Where", misfit)
	}
	return nil, fmt.Errorf("ottla: the record at partition %d, offset %d differs only in fields that are zero in the match. %s",
		undecided[0].Partition, undecided[0].Offset, omittedAdvice)
}

const omittedAdvice = "A struct also compares its zero fields; to choose the fields, use a map or a function"

func (b *Broker) readWith(ctx context.Context, e encoder, operation string, parameters object, match any, decide func(verdict) bool) (_ []ReceivedRecord, err error) {
	switch match := match.(type) {
	case Record:
		parameters["match"], err = e.record(match)
	case []Record:
		parameters["match"], err = e.records(match)
	}
	if err != nil {
		return nil, err
	}
	if len(e.predicates) > 0 {
		parameters["predicates"] = e.predicates
	}
	type step struct {
		Records   []ReceivedRecord `json:"records"`
		Wait      string           `json:"wait"`
		Questions []question       `json:"questions"`
	}
	ctx = forCleanup(ctx, operation)
	var result step
	b.hasUncheckedReads.Store(true)
	err = b.call(ctx, operation, parameters, &result)
	for err == nil && result.Wait != "" {
		answers := make([]bool, len(result.Questions))
		for i, each := range result.Questions {
			answers[i] = decide(e.predicates[each.Predicate].answer(each))
		}
		next := object{"wait": result.Wait, "answers": answers}
		result = step{}
		err = b.callWithin(ctx, "wait/answer", limitOf(parameters), next, &result)
	}
	return result.Records, err
}
