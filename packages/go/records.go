package ottla

import (
	"context"
	"time"
)

// Record is a record to produce, or the properties that a record must have. Fields with the zero value are not set.
//
// In Key, Value and the values of headers, a string is sent as UTF-8, a []byte as it is, [Null] as null, and anything
// else as JSON. In a match, a map or struct is compared with the record's JSON, which can have more properties.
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

// content adds a key or value. The numbers 0 and the empty string are values too.
func (o object) content(name string, value any) object {
	if bytes, is := value.([]byte); is && bytes == nil {
		o[name] = nil
	} else if is {
		o[name+"Bytes"] = bytes
	} else if value != nil {
		o[name] = value
	}
	return o
}

func (r Record) object() object {
	var headers []object
	for _, header := range r.Headers {
		headers = append(headers, object{"key": header.Key}.content("value", header.Value))
	}
	result := object{}.content("key", r.Key).content("value", r.Value).set("headers", headers)
	if !r.Timestamp.IsZero() {
		result["timestamp"] = r.Timestamp.UnixMilli()
	}
	return result.set("partition", r.Partition).set("offset", r.Offset).
		set("schema", r.Schema).set("keySchema", r.KeySchema)
}

func objects(records []Record) []object {
	result := make([]object, len(records))
	for i, record := range records {
		result[i] = record.object()
	}
	return result
}

// Produce appends records. A missing topic is created.
func (b *Broker) Produce(ctx context.Context, topic string, records ...Record) ([]ProducedRecord, error) {
	var result struct {
		Records []ProducedRecord `json:"records"`
	}
	err := b.call(ctx, "produce", object{"topic": topic, "records": objects(records)}, &result)
	return result.Records, err
}

// Records returns the committed records of a topic, by partition and offset.
func (b *Broker) Records(ctx context.Context, topic string) ([]ReceivedRecord, error) {
	return b.read(ctx, "records", object{"topic": topic})
}

// MatchingRecords returns only those that match.
func (b *Broker) MatchingRecords(ctx context.Context, topic string, match Record) ([]ReceivedRecord, error) {
	return b.read(ctx, "records", object{"topic": topic, "match": match.object()})
}

// WaitForRecords waits for matching records; earlier ones count too. It takes [Count] and [Exact].
func (b *Broker) WaitForRecords(ctx context.Context, topic string, match Record, options ...WaitOption) ([]ReceivedRecord, error) {
	return b.read(ctx, "waitForRecords", object{"topic": topic, "match": match.object()}.with(options))
}

// WaitForEach waits for one record for each match, in their order. It takes [AnyOrder] and [Exact].
func (b *Broker) WaitForEach(ctx context.Context, topic string, matches []Record, options ...WaitOption) ([]ReceivedRecord, error) {
	return b.read(ctx, "waitForRecords", object{"topic": topic, "match": objects(matches)}.with(options))
}

func (b *Broker) read(ctx context.Context, operation string, parameters object) ([]ReceivedRecord, error) {
	var result struct {
		Records []ReceivedRecord `json:"records"`
	}
	err := b.call(ctx, operation, parameters, &result)
	return result.Records, err
}
