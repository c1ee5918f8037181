package ottla

import (
	"bytes"
	"cmp"
	"encoding/json"
	"reflect"
	"strings"
)

// withOmitted adds to the JSON of a match a condition for each field that omitempty or omitzero has left out.
// Otherwise Order{Total: 0} would match every total.
func (p predicates) withOmitted(v reflect.Value, text []byte) ([]byte, error) {
	var tree any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&tree); err != nil {
		return nil, err
	}
	before := len(p)
	if p.addOmitted(v, tree); len(p) == before {
		return text, nil
	}
	return marshal(tree)
}

// addOmitted walks through a value and its decoded JSON.
func (p predicates) addOmitted(v reflect.Value, tree any) {
	list, _ := tree.([]any)
	fields, _ := tree.(map[string]any)
	switch {
	case !v.IsValid() || list == nil && fields == nil:
	case v.Kind() != reflect.Interface && hasMarshaler(v):
	case v.Kind() == reflect.Interface || v.Kind() == reflect.Pointer:
		p.addOmitted(v.Elem(), tree)
	case v.Kind() == reflect.Slice || v.Kind() == reflect.Array:
		for i, each := range list {
			p.addOmitted(v.Index(i), each)
		}
	case v.Kind() == reflect.Map:
		for key, each := range v.Seq2() {
			p.addOmitted(each, fields[nameOfKey(key)])
		}
	case v.Kind() == reflect.Struct:
		p.addOmittedFields(v, fields)
	}
}

func (p predicates) addOmittedFields(v reflect.Value, fields map[string]any) {
	for i := range v.NumField() {
		field, value := v.Type().Field(i), v.Field(i)
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		isEmbedded := field.Anonymous && name == "" && reflect.Indirect(value).Kind() == reflect.Struct
		name = cmp.Or(name, field.Name)
		switch inner, isWritten := fields[name]; {
		case field.Tag.Get("json") == "-":
		case isEmbedded:
			p.addOmittedFields(reflect.Indirect(value), fields)
		case !field.IsExported():
		case isWritten:
			p.addOmitted(value, inner)
		case !strings.Contains(options, "omit"):
		case value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface:
			fields[name] = p.put("unset", "nil", nil)
		default:
			fields[name] = p.put("zero", "zero", nil)
		}
	}
}

// nameOfKey returns the name that the key of a map has in JSON.
func nameOfKey(key reflect.Value) string {
	if key.Kind() == reflect.String || !key.CanInterface() {
		return key.String()
	}
	text, _ := marshal(key.Interface())
	return strings.Trim(string(text), `"`)
}

// hasOmitted tells whether the match has a condition of withOmitted.
func (p predicates) hasOmitted() bool {
	for _, each := range p {
		if each.answer == nil {
			return true
		}
	}
	return false
}
