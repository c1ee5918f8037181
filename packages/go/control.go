package ottla

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"time"
)

// Error is a refusal of the control API.
type Error struct {
	// Code is "timeout" or "tooManyRecords" if the condition of a wait is false, and otherwise "invalid", "failed",
	// "notFound" and so on.
	Code    string `json:"code"`
	Message string `json:"error"`
}

func (e *Error) Error() string { return "ottla: " + e.Message }

// Without a proxy, and without idle connections that a detector of leaked goroutines would report.
var client = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

// testKey is the key of a test's name in a context.
type testKey struct{}

type object map[string]any

// set adds a property unless its value is the zero value, and returns the object.
func (o object) set(name string, value any) object {
	if value == nil || reflect.ValueOf(value).IsZero() {
		return o
	}
	if duration, is := value.(time.Duration); is {
		value = milliseconds(duration)
	}
	o[name] = value
	return o
}

func milliseconds(duration time.Duration) float64 {
	return float64(duration) / float64(time.Millisecond)
}

// A WaitOption changes a wait. A wait refuses the options of other waits.
type WaitOption struct{ parameters object }

// Timeout is the real time after which a wait fails. The default is 10 seconds.
func Timeout(limit time.Duration) WaitOption {
	return WaitOption{object{"timeout": milliseconds(limit)}}
}

// Count is the number of records or of changed requests to wait for. The default is 1.
func Count(count int) WaitOption { return WaitOption{object{"count": count}} }

// Exact makes a wait for records fail if there are more of them.
func Exact() WaitOption { return WaitOption{object{"exact": true}} }

// During makes a wait for records watch for this time after they are there, and fail if more arrive. With Count(0),
// that is "none during this time".
func During(watch time.Duration) WaitOption { return WaitOption{object{"during": milliseconds(watch)}} }

// AnyOrder lets [Broker.WaitForEach] accept the records in any order.
func AnyOrder() WaitOption { return WaitOption{object{"ordered": false}} }

// Members is the number of members for [Broker.WaitForGroup]. The default is at least one.
func Members(count int) WaitOption { return WaitOption{object{"members": count}} }

// Topics are those of [Broker.WaitForZeroLag]. The default is all topics of the group.
func Topics(names ...string) WaitOption { return WaitOption{object{}.set("topics", names)} }

func (o object) with(options []WaitOption) object {
	for _, option := range options {
		maps.Copy(o, option.parameters)
	}
	return o
}

// call runs an operation, and decodes its result into result unless that is nil.
func (b *Broker) call(ctx context.Context, operation string, parameters object, result any) error {
	return b.callWithin(ctx, operation, limitOf(parameters), parameters, result)
}

// How long a process may take for an answer, in addition to the time of a wait.
var answerLimit = 2 * time.Minute

func limitOf(parameters object) time.Duration {
	timeout, _ := parameters["timeout"].(float64)
	during, _ := parameters["during"].(float64)
	// A Duration overflows after 292 years.
	const maxMilliseconds = 1e12
	return answerLimit + time.Duration(min(max(timeout+during, 0), maxMilliseconds))*time.Millisecond
}

func (b *Broker) callWithin(ctx context.Context, operation string, limit time.Duration, parameters object, result any) error {
	body, err := json.Marshal(parameters)
	if err != nil {
		return fmt.Errorf("ottla: %s: %w", operation, err)
	}
	silence := fmt.Errorf("the broker has not answered in %v; it may be paused", limit)
	ctx, cancel := context.WithTimeoutCause(forCleanup(ctx, operation), limit, silence)
	defer cancel()
	return b.send(ctx, http.MethodPost, operation, bytes.NewReader(body), result)
}

// The operations that inspect or tidy up.
var ofCleanup = strings.Fields(`transcript requests explain records checkReads warnings brokers controllers clear reset restore clearFaults
	findings clearRequests stopTurbulence fault/remove heal broker/resume broker/restart controller/resume controller/restart`)

// forCleanup lets these operations run with a context that is already canceled, as that of a test is in its Cleanup.
func forCleanup(ctx context.Context, operation string) context.Context {
	if errors.Is(ctx.Err(), context.Canceled) && slices.Contains(ofCleanup, operation) {
		return context.WithoutCancel(ctx)
	}
	return ctx
}

func (b *Broker) send(ctx context.Context, method, operation string, body io.Reader, result any) error {
	// Another broker can have the port by now.
	if b.process.hasEnded() {
		return errors.New("ottla: the broker has stopped")
	}
	address := b.process.controlURL + "/" + operation
	if b.fork != "" {
		address += "?" + url.Values{"broker": {b.fork}}.Encode()
	}
	request, err := http.NewRequestWithContext(ctx, method, address, body)
	if err != nil {
		return fmt.Errorf("ottla: %w", err)
	}
	request.Header.Set("Content-Type", "application/json")
	if test, is := ctx.Value(testKey{}).(string); is {
		request.Header.Set("Ottla-Test", url.PathEscape(test))
	}
	if b.process.token != "" {
		request.Header.Set("Authorization", "Bearer "+b.process.token)
	}
	response, err := client.Do(request)
	if err != nil {
		return fmt.Errorf("ottla: %w", err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return fmt.Errorf("ottla: %w", err)
	}
	var common struct {
		Warnings []string `json:"warnings"`
	}
	if json.Unmarshal(text, &common) == nil {
		b.process.warn(common.Warnings)
	}
	refusal := &Error{}
	if response.StatusCode != http.StatusOK {
		result = refusal
	} else if result == nil {
		return nil
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(result); err != nil {
		return fmt.Errorf("ottla: the answer to %s: %w", operation, err)
	}
	if response.StatusCode != http.StatusOK {
		return refusal
	}
	return nil
}
