package ottla

import (
	"bytes"
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
)

// withOmitted returns the JSON of a match as a tree, with a condition for each field that omitempty, omitzero or an
// embedded nil pointer has left out. Otherwise Order{Total: 0} would match every total.
func (p predicates) withOmitted(v reflect.Value) (tree any, err error) {
	text, err := marshal(addressed(v))
	if err != nil {
		return nil, err
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&tree); err != nil {
		return nil, err
	}
	p.addOmitted(v, tree)
	return tree, nil
}

// addOmitted walks through a value and its JSON, which a MarshalJSON method can give another shape.
func (p predicates) addOmitted(v reflect.Value, tree any) {
	list, _ := tree.([]any)
	fields, _ := tree.(map[string]any)
	switch kind := v.Kind(); {
	case list == nil && fields == nil:
	case kind == reflect.Interface || kind == reflect.Pointer:
		p.addOmitted(v.Elem(), tree)
	case kind == reflect.Slice || kind == reflect.Array:
		for i := range min(len(list), v.Len()) {
			p.addOmitted(v.Index(i), list[i])
		}
	case kind == reflect.Map:
		for key, each := range v.Seq2() {
			p.addOmitted(each, fields[nameOfKey(key)])
		}
	case kind == reflect.Struct && fields != nil:
		p.addOmittedFields(v, fields, !hasMarshaler(v), nil)
	}
}

// addOmittedFields includes the fields of embedded structs. outer has the types that embed v.
func (p predicates) addOmittedFields(v reflect.Value, fields map[string]any, isPlain bool, outer []reflect.Type) {
	var embedded []reflect.Value
	for field, value := range v.Fields() {
		tagged, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		name, inner := cmp.Or(tagged, field.Name), reflect.Indirect(value)
		if !inner.IsValid() {
			inner = reflect.Zero(field.Type.Elem())
		}
		isEmbedded := (field.Anonymous || hasEmbedOption(field)) && inner.Kind() == reflect.Struct
		switch written, isWritten := fields[name]; {
		case field.Tag.Get("json") == "-" || !field.IsExported() && !isEmbedded:
		case isEmbedded && tagged == "":
			embedded = append(embedded, inner)
		case hasEmbedOption(field):
			p.addOmitted(value, fields)
		case isWritten && value.Kind() == reflect.Map && value.Len() == 0 && written != nil && !hasMarshaler(value):
			// {} would match every map.
			fields[name] = p.put("empty", "empty", nil)
		case isWritten:
			p.addOmitted(value, written)
		case !isPlain && !strings.Contains(options, "omit"):
		case value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface:
			fields[name] = p.put("unset", "nil", nil)
		case value.Kind() == reflect.Map || value.Kind() == reflect.Slice:
			fields[name] = p.put("empty", "empty", nil)
		default:
			fields[name] = p.put("zero", "zero", nil)
		}
	}
	outer = append(outer, v.Type())
	for _, each := range embedded {
		if !slices.Contains(outer, each.Type()) {
			p.addOmittedFields(each, fields, isPlain, outer)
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
