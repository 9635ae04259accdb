// Command checker reads a history of Redis and HTTP operations as JSON from its standard input, and prints
// for each kind of key whether its operations are linearizable.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

const timeoutPerKey = 2 * time.Minute

type operation struct {
	Key      string
	Command  string
	Value    string
	Expected string
	// Result is empty for a null reply.
	Result string
	// Unknown is true if the connection ended before the reply.
	Unknown bool
	Start   int64
	End     int64
}

// execute returns the reply of one Redis, and the next value. A list is its elements, each with a
// space after it.
func execute(value string, op operation) (string, string) {
	switch op.Command {
	case "get":
		return value, value
	case "setnx":
		if value != "" {
			return "", value
		}
		return "OK", op.Value
	case "del":
		return strconv.Itoa(min(1, len(value))), ""
	case "incr":
		count := strconv.Itoa(number(value) + 1)
		return count, count
	case "exec", "cas":
		// Values are unique, so an equal value means that the watched key is unchanged.
		if value != op.Expected {
			return "", value
		}
		return "OK", op.Value
	case "once":
		// The value lists the ids that were applied, and the reply counts them.
		if strings.Contains(" "+value, " "+op.Expected+" ") {
			return "", value
		}
		return strconv.Itoa(strings.Count(value, " ") + 1), value + op.Expected + " "
	case "push":
		return strconv.Itoa(strings.Count(value, " ") + 1), value + op.Value + " "
	case "pop":
		first, rest, _ := strings.Cut(value, " ")
		return first, rest
	}
	panic("unknown command " + op.Command)
}

func number(value string) int {
	if value == "" {
		return 0
	}
	count, err := strconv.Atoi(value)
	if err != nil {
		panic(err)
	}
	return count
}

var model = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, _ any) (bool, any) {
		op := input.(operation)
		if op.Command == "exec" && op.Result == "" && !op.Unknown {
			// EXEC may also fail because the primary has moved, and If-Match because the version is of a
			// node's own copy. A comparison of values (cas) has no such excuse.
			return true, state
		}
		result, next := execute(state.(string), op)
		return op.Unknown || result == op.Result, next
	},
}

func main() {
	var history []operation
	if err := json.NewDecoder(os.Stdin).Decode(&history); err != nil {
		log.Fatal(err)
	}
	byKey := map[string][]porcupine.Operation{}
	for _, op := range history {
		end := op.End
		if op.Unknown {
			end = math.MaxInt64
		}
		byKey[op.Key] = append(byKey[op.Key], porcupine.Operation{Input: op, Call: op.Start, Return: end})
	}
	results := map[string]porcupine.CheckResult{}
	for key, operations := range byKey {
		kind, _, _ := strings.Cut(key, ":")
		if results[kind] != porcupine.Illegal {
			result := porcupine.CheckOperationsTimeout(model, operations, timeoutPerKey)
			if result != porcupine.Ok {
				fmt.Fprintln(os.Stderr, key, "is", result)
			}
			if result != porcupine.Ok || results[kind] == "" {
				results[kind] = result
			}
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(results); err != nil {
		log.Fatal(err)
	}
}
