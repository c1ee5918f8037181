package ottla

import (
	"bytes"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"fmt"
	"math/rand/v2"
	"reflect"
	"regexp"
)

// predicates has the functions and patterns of a match, by the text that stands for each. The broker asks this process
// for their results.
type predicates map[string]predicate

type predicate struct {
	Kind        string `json:"kind"`
	Description string `json:"description"`
	answer      func(question) verdict
}

type verdict struct {
	holds bool
	// misfit says why a function could not get the value.
	misfit error
}

type question struct {
	Predicate string          `json:"predicate"`
	Value     json.RawMessage `json:"value"`
	Record    ReceivedRecord  `json:"record"`
}

func (p predicates) put(kind, description string, answer func(question) verdict) string {
	name := fmt.Sprintf("%016x%016x", rand.Uint64(), rand.Uint64())
	p[name] = predicate{kind, description, answer}
	return name
}

// add takes a *regexp.Regexp or a func(T) bool. isWhole says that it stands for a whole key, value or header.
func (p predicates) add(condition reflect.Value, place string, isWhole bool) (string, error) {
	t := condition.Type()
	if condition.IsNil() {
		return "", fmt.Errorf("%s is a nil %v", place, t)
	}
	if pattern, is := condition.Interface().(*regexp.Regexp); is {
		return p.put("pattern", "/"+pattern.String()+"/", func(q question) verdict {
			var text string
			return verdict{holds: json.Unmarshal(q.Value, &text) == nil && pattern.MatchString(text)}
		}), nil
	}
	if t.NumIn() != 1 || t.IsVariadic() || t.NumOut() != 1 || t.Out(0).Kind() != reflect.Bool {
		return "", fmt.Errorf("%s is a %v, not a func(T) bool", place, t)
	}
	if t.In(0) == reflect.TypeFor[ReceivedRecord]() {
		return "", fmt.Errorf("%s is a function of the record, which belongs in Where", place)
	}
	return p.put("value", t.String(), func(q question) verdict {
		argument, fits := decode(q.Value, t.In(0), isWhole)
		if !fits && string(q.Value) != "null" {
			return verdict{misfit: fmt.Errorf("%s is %.100s, which a %v cannot take", place, q.Value, t)}
		}
		return verdict{holds: fits && condition.Call([]reflect.Value{argument})[0].Bool()}
	}), nil
}

// decode reads a value as the parameter of a function. A whole value is text, which can contain the JSON for it.
func decode(value json.RawMessage, t reflect.Type, isWhole bool) (reflect.Value, bool) {
	target := reflect.New(t)
	if string(value) == "null" {
		return target.Elem(), t.Kind() == reflect.Pointer || t.Kind() == reflect.Interface
	}
	read := func(text []byte) bool {
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.UseNumber()
		return json.Valid(text) && decoder.Decode(target.Interface()) == nil && !isOtherStruct(text, t)
	}
	var text string
	isText := isWhole && json.Unmarshal(value, &text) == nil
	if isText && t == reflect.TypeFor[[]byte]() {
		return reflect.ValueOf([]byte(text)), true
	}
	return target.Elem(), read(value) || isText && read([]byte(text))
}

// isOtherStruct tells whether t is a struct without any field of the JSON object, which would decode as its zero value.
func isOtherStruct(text []byte, t reflect.Type) bool {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	var fields map[string]json.RawMessage
	has := reflect.PointerTo(t).Implements
	hasUnmarshaler := has(reflect.TypeFor[jsonv2.UnmarshalerFrom]()) || has(reflect.TypeFor[json.Unmarshaler]())
	if t.Kind() != reflect.Struct || hasUnmarshaler || json.Unmarshal(text, &fields) != nil {
		return false
	}
	for name := range fields {
		one, _ := marshal(object{name: nil})
		decoder := json.NewDecoder(bytes.NewReader(one))
		decoder.DisallowUnknownFields()
		if decoder.Decode(reflect.New(t).Interface()) == nil {
			return false
		}
	}
	return len(fields) > 0
}
