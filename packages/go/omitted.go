package ottla

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
)

// omittedWarning is for a struct that has matched only because omitempty or omitzero left a field out of its JSON.
// That is no error: Order{Drink: "tea"} is the usual way to compare only some fields, and it equals
// Order{Drink: "tea", Total: 0}.
func omittedWarning(match Record, found []ReceivedRecord) []string {
	wanted := reflect.Indirect(reflect.ValueOf(match.Value))
	if wanted.Kind() != reflect.Struct {
		return nil
	}
	var fields []string
	for _, record := range found {
		text, actual := record.ValueBytes, reflect.New(wanted.Type())
		if record.DecodedValue != nil {
			text, _ = marshal(record.DecodedValue)
		}
		// The fields that fit are decoded despite an error.
		_ = json.Unmarshal(text, actual.Interface())
		fields = append(fields, uncomparedField(wanted, actual.Elem()))
	}
	if len(fields) == 0 || slices.Contains(fields, "") {
		return nil
	}
	return []string{fmt.Sprintf("%s of the %v in a match is zero and omitted from its JSON, so it was not compared, and "+
		"the record has another value; to require zero, use a map or a function", fields[0], wanted.Type())}
}

// uncomparedField returns the name of a field that is zero only in the match, or "".
func uncomparedField(wanted, actual reflect.Value) string {
	if wanted.Kind() != reflect.Struct || actual.Kind() != reflect.Struct || hasMarshaler(wanted) {
		return ""
	}
	for i := range wanted.NumField() {
		name, one, other := wanted.Type().Field(i).Name, wanted.Field(i), actual.Field(i)
		if inner := uncomparedField(reflect.Indirect(one), reflect.Indirect(other)); inner != "" {
			return name + "." + inner
		}
		if one.IsZero() && !other.IsZero() {
			return name
		}
	}
	return ""
}
