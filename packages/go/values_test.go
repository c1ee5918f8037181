package ottla_test

import (
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
	"uuid"

	"ottla"
)

type order struct {
	Item  any `json:"item"`
	cache int
}

type embedding struct {
	order
	Count int
}

type drink string

type optional struct {
	Item  []any `json:"item,omitempty"`
	Count int   `json:",omitempty"`
}

type cents struct{ amount int }

func (c cents) MarshalJSONTo(encoder *jsontext.Encoder) error {
	return jsonv2.MarshalEncode(encoder, map[string]int{"cents": c.amount})
}

func (c *cents) UnmarshalJSONFrom(decoder *jsontext.Decoder) error {
	var fields map[string]int
	err := jsonv2.UnmarshalDecode(decoder, &fields)
	c.amount = fields["cents"]
	return err
}

type table struct{ number int }

func (t table) AppendText(text []byte) ([]byte, error) {
	return fmt.Appendf(text, "table %d", t.number), nil
}

type flattened struct {
	Inner optional       `json:",embed"`
	Rest  map[string]any `json:",embed"`
}

func TestTheTypesOfJSONv2AreStoredAndMatched(t *testing.T) {
	broker, ctx, id := ottla.Start(t), t.Context(), uuid.NewV7()
	rest := map[string]any{"size": "s"}
	for i, each := range []struct {
		value, other any
		stored       string
	}{
		{cents{350}, cents{351}, `{"cents":350}`},
		{table{7}, table{8}, "table 7"},
		{id, uuid.NewV7(), id.String()},
		{jsontext.Value(`{"a": 1}`), jsontext.Value(`{"a": 2}`), `{"a": 1}`},
		{flattened{optional{Count: 1}, rest}, flattened{optional{Count: 2}, rest}, `{"Count":1,"size":"s"}`},
	} {
		topic := fmt.Sprint("values-", i)
		must(broker.Produce(ctx, topic, ottla.Record{Value: each.value}))
		equal(t, must(broker.WaitForRecords(ctx, topic, ottla.Record{Value: each.value}))[0].Value, each.stored)
		equal(t, len(must(broker.MatchingRecords(ctx, topic, ottla.Record{Value: each.other}))), 0)
	}
	must(broker.WaitForRecords(ctx, "values-0", ottla.Record{Value: func(c cents) bool { return c.amount == 350 }}))
	_, err := broker.MatchingRecords(ctx, "values-4", ottla.Record{Value: flattened{Rest: rest}})
	equal(t, strings.Contains(fmt.Sprint(err), "differs only in fields that are zero"), true)
}

// sample returns a value, one that differs in a single place, and the JSON of the first.
func sample(random *rand.Rand, depth int) (any, any, string) {
	number, real := random.Int64(), random.Float64()+1
	text := []string{"", "<ö>", "😀", "1"}[random.IntN(4)]
	moment := time.Date(2026, 1, 31, 12, 0, 0, random.IntN(1e9), time.UTC)
	huge := new(big.Int).Lsh(big.NewInt(number), 70)
	type both struct {
		one, other any
		text       string
	}
	choices := []both{
		{number, number - 1, fmt.Sprint(number)},
		{uint64(math.MaxUint64), uint64(math.MaxUint64 - 1), "18446744073709551615"},
		{real, real * 2, fmt.Sprint(real)},
		{float32(0.1), float32(0.2), "0.1"},
		{0, false, "0"},
		{drink(text), drink(text + "x"), `"` + text + `"`},
		{moment, moment.Add(1), `"` + moment.Format(time.RFC3339Nano) + `"`},
		{huge, new(big.Int).Add(huge, big.NewInt(1)), huge.String()},
		{json.Number("1.50"), json.Number("1.51"), "1.50"},
	}
	if depth < 3 && random.IntN(5) > 1 {
		one, other, inner := sample(random, depth+1)
		choices = []both{
			{[]any{one}, []any{other}, "[" + inner + "]"},
			{[1]any{one}, []any{one, one}, "[" + inner + "]"},
			{&order{Item: one}, order{Item: other}, `{"item":` + inner + "}"},
			{embedding{order{Item: one}, 1}, embedding{order{Item: other}, 1}, `{"item":` + inner + `,"Count":1}`},
			{map[int]any{10: one, 9: 0}, map[int]any{10: other, 9: 0}, `{"10":` + inner + `,"9":0}`},
			{optional{Item: []any{one}}, optional{[]any{one}, 1}, `{"item":[` + inner + "]}"},
			{map[string]any{"a": one}, map[string]any{"a": other}, `{"a":` + inner + "}"},
		}
	}
	chosen := choices[random.IntN(len(choices))]
	return chosen.one, chosen.other, chosen.text
}

func TestAValueMatchesItselfAndNoChangedOne(t *testing.T) {
	broker, ctx := ottla.Start(t), t.Context()
	seed := must(strconv.ParseUint(cmp.Or(os.Getenv("OTTLA_SEED"), "1"), 10, 64))
	random := rand.New(rand.NewPCG(seed, 0))
	for offset := range int64(150) {
		value, changed, text := sample(random, 0)
		must(broker.Produce(ctx, "values", ottla.Record{Value: value}))
		found := must(broker.MatchingRecords(ctx, "values", ottla.Record{Value: value, Offset: &offset}))
		others := must(broker.MatchingRecords(ctx, "values", ottla.Record{Value: changed, Offset: &offset}))
		// The changed value is produced too, because an omitted field makes a match lose only in one direction.
		must(broker.Produce(ctx, "changed", ottla.Record{Value: changed}))
		reversed, _ := broker.MatchingRecords(ctx, "changed", ottla.Record{Value: value, Offset: &offset})
		others = append(others, reversed...)
		// Text is stored without quotes.
		if len(found) != 1 || found[0].Value != strings.Trim(text, `"`) || len(others) != 0 {
			t.Errorf("seed %d: %s: found %v, and for the changed value %v", seed, text, found, others)
		}
	}
}

func TestBytesAreStoredAsTheyAre(t *testing.T) {
	type blob []byte
	broker, ctx := ottla.Start(t), t.Context()
	for stored, value := range map[string]any{
		"\xff": "\xff", "\x01": blob{1}, `"a"`: json.RawMessage(`"a"`), `{"a": 1.0}`: json.RawMessage(`{"a": 1.0}`),
		"[7]": ottla.Encoded(json.Marshal([]int{7})),
	} {
		must(broker.Produce(ctx, "values", ottla.Record{Value: value}))
		equal(t, string(must(broker.WaitForRecords(ctx, "values", ottla.Record{Value: value}, ottla.Exact()))[0].ValueBytes), stored)
	}
}

func TestAValueThatWouldLoseSomethingIsRefused(t *testing.T) {
	type shadowing struct {
		order
		Item int `json:"item"`
	}
	broker, ctx, loop := ottla.Start(t), t.Context(), map[string]any{}
	loop["self"] = loop
	for i, value := range []any{
		order{cache: 1}, []any{&order{cache: 1}}, embedding{order: order{cache: 1}}, errors.New("tea"), *big.NewInt(7),
		shadowing{order{Item: 1}, 2}, []string{"\xff"}, map[string]int{"\xff": 1}, math.NaN(), loop, func() {},
		order{Item: regexp.MustCompile("tea")}, ottla.Encoded(nil, errors.New("broken")),
		flattened{optional{Count: 1}, map[string]any{"Count": 2}},
	} {
		_, ofProduce := broker.Produce(ctx, "values", ottla.Record{Value: value})
		_, ofMatch := broker.WaitForRecords(ctx, "values", ottla.Record{Value: value}, ottla.Count(0))
		if ofProduce == nil || ofMatch == nil {
			t.Errorf("value %d: produce: %v, match: %v", i, ofProduce, ofMatch)
		}
	}
	_, err := broker.WaitForRecords(ctx, "values", ottla.Record{Value: struct{ cache int }{}}, ottla.Count(0))
	equal(t, strings.Contains(fmt.Sprint(err), "matches every object"), true)
}

type bill struct {
	Drink string `json:"drink"`
	Total int    `json:"total,omitempty"`
	Paid  *bool  `json:"paid,omitzero"`
}

type marshaledBill bill

func (b marshaledBill) MarshalJSON() ([]byte, error) { return json.Marshal(bill(b)) }

func TestAnOmittedFieldMustBeMissingOrZero(t *testing.T) {
	type pointing struct {
		*pointing
		*bill
		ID int
	}
	broker, ctx := ottla.Start(t), t.Context()
	for i, wrap := range []func(bill) any{
		func(it bill) any { return it },
		func(it bill) any { return marshaledBill(it) },
		func(it bill) any { return &pointing{bill: &it} },
		func(it bill) any { return map[int][]any{7: {it}} },
		func(it bill) any { return map[string]any{"bill": &it} },
	} {
		topic, match := fmt.Sprint("bills-", i), ottla.Record{Value: wrap(bill{Drink: "tea"})}
		must(broker.Produce(ctx, topic, ottla.Record{Value: wrap(bill{"tea", 5, nil})}, ottla.Record{Value: wrap(bill{"tea", 0, new(bool)})}))
		_, err := broker.WaitForRecords(ctx, topic, match, ottla.Timeout(time.Millisecond))
		equal(t, strings.Contains(fmt.Sprint(err), "total is 5, expected missing or zero"), true)
		_, ofWait := broker.WaitForRecords(ctx, topic, match, ottla.Count(0))
		_, ofRead := broker.MatchingRecords(ctx, topic, match)
		equal(t, strings.Count(fmt.Sprint(err, ofWait, ofRead), "use a map or a function"), 3)
		must(broker.WaitForRecords(ctx, topic, ottla.Record{Value: wrap(bill{Drink: "cola"})}, ottla.Count(0)))
		must(broker.Produce(ctx, topic, match))
		equal(t, must(broker.WaitForRecords(ctx, topic, match, ottla.Exact()))[0].Offset, 2)
	}
	must(broker.Produce(ctx, "written", ottla.Record{Value: `{"drink":"tea","total":0.0,"paid":null,"ID":0}`}))
	must(broker.WaitForRecords(ctx, "written", ottla.Record{Value: bill{Drink: "tea"}}))
	_, err := broker.WaitForRecords(ctx, "written", ottla.Record{Value: pointing{}}, ottla.Timeout(time.Millisecond))
	equal(t, codeOf(err), "timeout")
}

func TestAnEmptyMapOfAStructMatchesNoOtherMap(t *testing.T) {
	type counts struct {
		Written map[string]int
		Omitted map[string]int `json:",omitempty"`
	}
	broker, ctx := ottla.Start(t), t.Context()
	none, some := map[string]int{}, map[string]int{"tea": 0}
	for _, each := range []counts{{some, nil}, {none, some}, {none, nil}} {
		must(broker.Produce(ctx, "counts", ottla.Record{Value: each}))
	}
	equal(t, must(broker.WaitForRecords(ctx, "counts", ottla.Record{Value: counts{none, nil}}, ottla.Exact()))[0].Offset, 2)
}

func TestAFunctionOfAnotherTypeCannotTellThatThereIsNoRecord(t *testing.T) {
	broker, ctx := ottla.Start(t), t.Context()
	must(broker.Produce(ctx, "orders", ottla.Record{Key: "a", Value: embedding{Count: 3}}, ottla.Record{Key: "b", Value: 7}, ottla.Record{Value: ottla.Null}))
	for _, value := range []any{
		func(bool) bool { return true },
		func(it struct{ Total int }) bool { return it.Total > 0 },
		map[string]any{"Count": func(string) bool { return true }},
	} {
		_, ofWait := broker.WaitForRecords(ctx, "orders", ottla.Record{Key: "a", Value: value}, ottla.Count(0))
		_, ofRead := broker.MatchingRecords(ctx, "orders", ottla.Record{Key: "a", Value: value})
		equal(t, strings.Count(fmt.Sprint(ofWait, ofRead), "cannot take"), 2)
	}
	must(broker.WaitForRecords(ctx, "orders", ottla.Record{Key: "b", Value: func(n int) bool { return n > 7 }}, ottla.Count(0)))
}

// failures records the errors of a test instead of failing it.
type failures struct {
	*testing.T
	text string
}

func (f *failures) Error(args ...any) { f.text += fmt.Sprint(args...) }

func TestAReadInAnotherEncodingFailsTheTestAtItsEnd(t *testing.T) {
	for _, closes := range []bool{false, true} {
		var inner failures
		t.Run("", func(t *testing.T) {
			inner.T = t
			broker := ottla.Start(&inner)
			if closes {
				defer broker.Close()
			}
			misread(t, broker)
		})
		equal(t, strings.Contains(inner.text, "another encoding"), true)
	}
}

func misread(t *testing.T, broker *ottla.Broker) {
	must(broker.Produce(t.Context(), "orders", ottla.Record{Value: `"tea"`}))
	must(broker.MatchingRecords(t.Context(), "orders", ottla.Record{Value: "tea"}))
}

func TestADeferredCloseCannotDropTheMistake(t *testing.T) {
	defer func() { equal(t, strings.Contains(fmt.Sprint(recover()), "another encoding"), true) }()
	broker := must(ottla.Run(t.Context()))
	defer broker.Close()
	misread(t, broker)
}

func TestAFunctionGetsItsOwnType(t *testing.T) {
	broker, ctx := ottla.Start(t), t.Context()
	must(broker.Produce(ctx, "orders", ottla.Record{Value: "tea"}, ottla.Record{Value: ottla.Null}, ottla.Record{Value: embedding{Count: 3}}))
	for _, value := range []any{
		func(it embedding) bool { return it.Count != 2 },
		map[string]any{"Count": func(count int) bool { return count > 2 }},
	} {
		equal(t, must(broker.WaitForRecords(ctx, "orders", ottla.Record{Value: value}, ottla.Exact()))[0].Offset, 2)
	}
}
