package main

import (
	"hash/maphash"
	"slices"

	"github.com/anishathalye/porcupine"
)

// The values of these histories are whole numbers other than this one.
const none = -2

func number(value any) int {
	if value == nil {
		return none
	}
	return int(value.(float64))
}

func numbers(value any) (out []int) {
	for _, item := range value.([]any) {
		out = append(out, number(item))
	}
	return out
}

func hashNumbers(all ...int) (hash uint64) {
	for _, one := range all {
		hash = (hash ^ uint64(one)) * 0x100000001b3
	}
	return hash
}

// Whether the response fits an operation that was granted, or refused.
func agrees(response *event, granted bool) bool {
	return response.Type == "info" || granted == (response.Type == "ok")
}

type step[S any] func(state S, request, response *event) (bool, S)

func model[S any](initial S, next step[S], equal func(a, b S) bool, hash func(S) uint64) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return initial },
		Step: func(state, input, output any) (bool, any) {
			return next(state.(S), input.(*event), output.(*event))
		},
		Equal: func(a, b any) bool { return equal(a.(S), b.(S)) },
		Hash:  func(state any) uint64 { return hash(state.(S)) },
	}
}

type pair struct{ value, version int }

func pairModel(initial pair, next step[pair]) porcupine.Model {
	return model(initial, next, func(a, b pair) bool { return a == b },
		func(state pair) uint64 { return hashNumbers(state.value, state.version) })
}

func listModel(initial []int, next step[[]int]) porcupine.Model {
	return model(initial, next, slices.Equal[[]int], func(state []int) uint64 { return hashNumbers(state...) })
}

func register(versioned bool) step[pair] {
	return func(state pair, request, response *event) (bool, pair) {
		if request.F == "read" && versioned {
			return slices.Equal(numbers(response.Value), []int{state.value, state.version}), state
		}
		if request.F == "read" {
			return number(response.Value) == state.value, state
		}
		if request.F == "write" {
			state.value = number(request.Value)
		} else if values := request.Value.([]any); number(values[0]) == state.value {
			state.value = number(values[1])
		} else {
			return agrees(response, false), state
		}
		if versioned {
			state.version++
		}
		if versioned && response.Type == "ok" {
			return number(response.Value.(map[string]any)["version"]) == state.version, state
		}
		return agrees(response, true), state
	}
}

func counter(state pair, request, response *event) (bool, pair) {
	if request.F == "read" {
		return number(response.Value) == state.value, state
	}
	return true, pair{value: state.value + number(request.Value)}
}

// The state is the holder and the last token.
func lock(owned bool) step[pair] {
	return func(state pair, request, response *event) (bool, pair) {
		owner := 0
		if owned {
			owner = request.Process
			if name, named := request.Value.(string); named {
				owner = int(maphash.String(seed, name) >> 1)
			}
		}
		from, to := none, owner
		if request.F == "release" {
			from, to = owner, none
		}
		if state.value != from {
			return agrees(response, false), state
		}
		if token, given := response.Value.(float64); given {
			return int(token) > state.version, pair{to, int(token)}
		}
		return agrees(response, true), pair{to, state.version}
	}
}

func multiRegister(state []int, request, response *event) (bool, []int) {
	steps := request.Value
	if response.Type == "ok" {
		steps = response.Value
	}
	state = slices.Clone(state)
	for _, each := range steps.([]any) {
		parts := each.([]any)
		if key, value := number(parts[1]), number(parts[2]); parts[0] == "write" {
			state[key] = value
		} else if response.Type == "ok" && state[key] != value {
			return false, state
		}
	}
	return true, state
}

func set(state []int, request, response *event) (bool, []int) {
	if request.F == "read" {
		seen := numbers(response.Value)
		slices.Sort(seen)
		return slices.Equal(seen, state), state
	}
	at, present := slices.BinarySearch(state, number(request.Value))
	switch {
	case request.F == "contains":
		return response.Value == present, state
	case request.F == "add" && !present:
		return true, slices.Insert(slices.Clip(state), at, number(request.Value))
	case request.F == "remove" && present:
		return true, slices.Delete(slices.Clone(state), at, at+1)
	}
	return true, state
}

// A list or a queue. An unordered queue may deliver any element.
func sequence(ordered bool) step[[]int] {
	return func(state []int, request, response *event) (bool, []int) {
		switch {
		case request.F == "read":
			return slices.Equal(numbers(response.Value), state), state
		case request.F != "dequeue" && ordered:
			return true, append(slices.Clip(state), number(request.Value))
		case request.F != "dequeue":
			at, _ := slices.BinarySearch(state, number(request.Value))
			return true, slices.Insert(slices.Clip(state), at, number(request.Value))
		case len(state) == 0:
			return response.Value == nil, state
		case response.Type == "info":
			return true, state[1:]
		}
		at := slices.Index(state, number(response.Value))
		if at < 0 || (ordered && at > 0) {
			return false, state
		}
		return true, slices.Delete(slices.Clone(state), at, at+1)
	}
}

func kv(state string, request, response *event) (bool, string) {
	switch request.F {
	case "get":
		return response.Value == state, state
	case "put":
		return true, request.Value.(string)
	}
	return true, state + request.Value.(string)
}

var seed = maphash.MakeSeed()

var models = map[string]porcupine.Model{
	"cas-register":       pairModel(pair{none, 0}, register(false)),
	"versioned-register": pairModel(pair{none, 0}, register(true)),
	"counter":            pairModel(pair{}, counter),
	"mutex":              pairModel(pair{none, 0}, lock(false)),
	"owner-mutex":        pairModel(pair{none, 0}, lock(true)),
	"fenced-lock":        pairModel(pair{none, 0}, lock(true)),
	"multi-register":     listModel([]int{none, none, none, none, none}, multiRegister),
	"set":                listModel(nil, set),
	"append-list":        listModel(nil, sequence(true)),
	"fifo-queue":         listModel(nil, sequence(true)),
	"unordered-queue":    listModel(nil, sequence(false)),
	"kv": model("", kv, func(a, b string) bool { return a == b },
		func(state string) uint64 { return maphash.String(seed, state) }),
}
