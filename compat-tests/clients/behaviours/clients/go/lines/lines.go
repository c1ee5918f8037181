// Package lines implements the program's side of driver.ts: one JSON line per request and per response, with concurrent
// requests.
package lines

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"sync"
)

// Verb runs an operation. Its result is written as JSON.
type Verb func(args *Args) (any, error)

// CodeOf returns Kafka's error code of an error.
type CodeOf func(err error) (code int16, found bool)

// Fault is an error in the format of driver.ts.
type Fault struct {
	Code    *int16 `json:"code"`
	Message string `json:"message"`
}

type request struct {
	ID   int             `json:"id"`
	Verb string          `json:"verb"`
	Args json.RawMessage `json:"args"`
}

type answer struct {
	ID     int    `json:"id"`
	Result any    `json:"result,omitempty"`
	Error  *Fault `json:"error,omitempty"`
}

// FaultOf converts an error, with its code if it has one.
func FaultOf(err error, codeOf CodeOf) *Fault {
	fault := &Fault{Message: err.Error()}
	if code, found := codeOf(err); found {
		fault.Code = &code
	}
	return fault
}

// Serve handles requests until the end of the input.
func Serve(verbs map[string]Verb, codeOf CodeOf) error {
	in := bufio.NewReader(os.Stdin)
	out := json.NewEncoder(os.Stdout)
	var writing sync.Mutex
	for {
		line, err := in.ReadBytes('\n')
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		var received request
		if err := json.Unmarshal(line, &received); err != nil {
			return err
		}
		go func() {
			reply := answer{ID: received.ID}
			result, err := run(verbs, received)
			if err != nil {
				reply.Error = FaultOf(err, codeOf)
			} else {
				reply.Result = result
			}
			writing.Lock()
			defer writing.Unlock()
			if err := out.Encode(reply); err != nil {
				fmt.Fprintln(os.Stderr, err)
			}
		}()
	}
}

func run(verbs map[string]Verb, received request) (any, error) {
	verb, known := verbs[received.Verb]
	if !known {
		return nil, fmt.Errorf("no verb %s", received.Verb)
	}
	var args Args
	if err := json.Unmarshal(received.Args, &args); err != nil {
		return nil, err
	}
	return verb(&args)
}
