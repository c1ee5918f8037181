package ottla

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// A value that is nested more deeply probably contains itself.
const maxDepth = 500

type encoded struct {
	bytes []byte
	err   error
}

// Encoded takes the results of a serializer as a key, value or header. Its error fails the call that gets the record.
//
//	ottla.Record{Value: ottla.Encoded(proto.Marshal(order))}
func Encoded(bytes []byte, err error) any { return encoded{bytes, err} }

// encoder converts records to produce or, with predicates, matches.
type encoder struct {
	predicates predicates
	// comparesOmitted requires zero in the fields that the JSON of a match leaves out.
	comparesOmitted bool
}

// content adds a key or value. The number 0 and the empty string are values too.
func (e encoder) content(o object, name string, value any, hasSchema bool) error {
	if value == nil {
		return nil
	}
	if result, is := value.(encoded); is {
		if result.err != nil {
			return fmt.Errorf("the serializer of %s: %w", name, result.err)
		}
		value = result.bytes
	}
	if raw, is := e.bytesOf(value, hasSchema); is {
		if raw == nil {
			o[name] = nil
		} else {
			o[name+"Bytes"] = raw
		}
		return nil
	}
	prepared, err := e.prepare(reflect.ValueOf(value), name, 0)
	if err != nil {
		return err
	}
	text, err := marshal(prepared)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if e.predicates != nil || hasSchema || text[0] == '"' || string(text) == "null" {
		o[name] = json.RawMessage(text)
	} else {
		// The broker would put numeric keys first, and write some numbers differently.
		o[name] = string(text)
	}
	return nil
}

// bytesOf returns the bytes of a value that is not sent as JSON.
func (e encoder) bytesOf(value any, hasSchema bool) ([]byte, bool) {
	if raw, is := value.(json.RawMessage); is {
		// In a match, an object is compared field by field.
		start := bytes.TrimSpace(raw)
		isText := bytes.HasPrefix(start, []byte(`"`)) || string(start) == "null"
		return raw, !hasSchema && (e.predicates == nil || isText)
	}
	v := reflect.ValueOf(value)
	switch {
	case hasMarshaler(v):
		return nil, false
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		return v.Bytes(), true
	case v.Kind() == reflect.String && !utf8.ValidString(v.String()):
		return []byte(v.String()), true
	}
	return nil, false
}

func marshal(value any) ([]byte, error) {
	var text bytes.Buffer
	writer := json.NewEncoder(&text)
	writer.SetEscapeHTML(false)
	err := writer.Encode(value)
	return bytes.TrimSuffix(text.Bytes(), []byte("\n")), err
}

// prepare replaces the patterns and functions in maps and slices, and checks everything else.
func (e encoder) prepare(v reflect.Value, place string, depth int) (any, error) {
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	switch {
	case !v.IsValid():
		return nil, nil
	case e.predicates == nil || depth > maxDepth:
	case isCondition(v.Type()):
		return e.predicates.add(v, place, depth == 0)
	case hasMarshaler(v):
	case v.Kind() == reflect.Map && !v.IsNil() && v.Type().Key().Kind() == reflect.String:
		fields := object{}
		for key, each := range v.Seq2() {
			field, err := e.prepare(each, place+"."+key.String(), depth+1)
			if err = errors.Join(err, e.check(key, "a key of "+place, depth)); err != nil {
				return nil, err
			}
			fields[key.String()] = field
		}
		return fields, nil
	case v.Kind() == reflect.Slice && !v.IsNil() && v.Type().Elem().Kind() != reflect.Uint8:
		list := make([]any, v.Len())
		for i := range list {
			var err error
			if list[i], err = e.prepare(v.Index(i), fmt.Sprint(place, ".", i), depth+1); err != nil {
				return nil, err
			}
		}
		return list, nil
	}
	if err := e.check(v, place, depth); err != nil {
		return nil, err
	}
	if !e.comparesOmitted {
		return addressed(v), nil
	}
	tree, err := e.predicates.withOmitted(v)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", place, err)
	}
	if fields, is := tree.(map[string]any); is && len(fields) == 0 && reflect.Indirect(v).Kind() == reflect.Struct {
		return nil, fmt.Errorf("the JSON of %s (%v) is {}, which matches every object; use a map", place, v.Type())
	}
	return tree, nil
}

// addressed keeps the methods with a pointer receiver, which encoding/json calls for the elements of a slice.
func addressed(v reflect.Value) any {
	if v.CanAddr() {
		return v.Addr().Interface()
	}
	return v.Interface()
}

func isCondition(t reflect.Type) bool {
	return t == reflect.TypeFor[*regexp.Regexp]() || t.Kind() == reflect.Func
}

// marshalers are the interfaces with which a type writes its own JSON.
var marshalers = []reflect.Type{
	reflect.TypeFor[jsonv2.MarshalerTo](), reflect.TypeFor[json.Marshaler](),
	reflect.TypeFor[encoding.TextAppender](), reflect.TypeFor[encoding.TextMarshaler](),
}

func hasMarshaler(v reflect.Value) bool {
	t := v.Type()
	if v.CanAddr() && t.Kind() != reflect.Pointer {
		t = reflect.PointerTo(t)
	}
	return slices.ContainsFunc(marshalers, t.Implements)
}

// hasEmbedOption tells whether the tag makes the fields or entries of a field part of the outer object.
func hasEmbedOption(field reflect.StructField) bool {
	return field.IsExported() && field.Tag.Get("json") == ",embed"
}

// check returns an error if encoding/json would drop or change a part of the value.
func (e encoder) check(v reflect.Value, place string, depth int) error {
	switch {
	case !v.IsValid():
		return nil
	case depth > maxDepth:
		return errors.New("a value that contains itself cannot be written as JSON")
	case isCondition(v.Type()):
		return fmt.Errorf("%s is a pattern or function, which only a match can have, and not inside a struct", place)
	case v.Kind() != reflect.Interface && hasMarshaler(v):
		return nil
	}
	switch v.Kind() {
	case reflect.String:
		if !utf8.ValidString(v.String()) {
			return fmt.Errorf("%s is not UTF-8, which JSON needs", place)
		}
	case reflect.Interface, reflect.Pointer:
		return e.check(v.Elem(), place, depth+1)
	case reflect.Slice, reflect.Array, reflect.Map:
		for key, each := range v.Seq2() {
			if err := e.check(key, "a key of "+place, depth+1); err != nil {
				return err
			}
			if err := e.check(each, fmt.Sprint(place, ".", key), depth+1); err != nil {
				return err
			}
		}
	case reflect.Struct:
		return e.checkFields(v, place, depth, map[string]bool{})
	}
	return nil
}

// checkFields includes the fields of embedded structs. names tells for each name in JSON whether its field has a value.
func (e encoder) checkFields(v reflect.Value, place string, depth int, names map[string]bool) error {
	// The unexported fields of a Protobuf message are caches.
	_, isMessage := reflect.PointerTo(v.Type()).MethodByName("ProtoReflect")
	take := func(name string, value reflect.Value) error {
		if hasValue, isTaken := names[name]; isTaken && (hasValue || !value.IsZero()) {
			return fmt.Errorf("two fields of %s have the name %s in JSON, so one would be lost", place, name)
		}
		names[name] = !value.IsZero()
		return nil
	}
	for field, value := range v.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		var err error
		switch inner := reflect.Indirect(value); {
		case field.Tag.Get("json") == "-":
		case (field.Anonymous && name == "" || hasEmbedOption(field)) && inner.Kind() == reflect.Struct && depth <= maxDepth:
			err = e.checkFields(inner, place, depth+1, names)
		case hasEmbedOption(field) && inner.Kind() == reflect.Map:
			err = e.check(inner, place, depth+1)
			for key, each := range inner.Seq2() {
				err = cmp.Or(err, take(key.String(), each))
			}
		case !field.IsExported() && (!field.Anonymous || inner.Kind() != reflect.Struct):
			if !value.IsZero() && !isMessage && field.Type.PkgPath() != "sync" {
				err = fmt.Errorf(`JSON would lose %s.%s, which is not exported; export it, or tag it json:"-"`, place, field.Name)
			}
		default:
			err = cmp.Or(take(cmp.Or(name, field.Name), value), e.check(value, place+"."+field.Name, depth+1))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
