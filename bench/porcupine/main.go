// Judges lock histories by Porcupine. Reads histories (src/history/FORMAT.md) from standard input, one after another, and prints a
// line of JSON for each: how many operations, is there an order of them in which a mutex would answer so, and how long it took.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"maps"
	"math"
	"os"
	"runtime"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

type kind int

const (
	lock kind = iota
	unlock
	// An acquire whose outcome nobody knows. Had it taken the mutex, nobody would ever have given it back, so that it must have done
	// so after all others; having done nothing it fits anywhere. So the second is all that need be allowed.
	unanswered
)

type input struct {
	kind   kind
	holder int
	key    string
}

const nobody = -1

var mutex = porcupine.Model{
	Init: func() interface{} { return nobody },
	Step: func(state, in, _ interface{}) (bool, interface{}) {
		switch operation := in.(input); operation.kind {
		case lock:
			return state == nobody, operation.holder
		case unlock:
			return state == operation.holder, nobody
		default:
			return true, state
		}
	},
	Hash: func(state interface{}) uint64 { return uint64(state.(int)+1) * 0x9e3779b97f4a7c15 },
	// A mutex a key.
	Partition: func(operations []porcupine.Operation) [][]porcupine.Operation {
		byKey := map[string][]porcupine.Operation{}
		for _, operation := range operations {
			key := operation.Input.(input).key
			byKey[key] = append(byKey[key], operation)
		}
		return slices.Collect(maps.Values(byKey))
	},
}

type line struct {
	Writer      string
	Incarnation int
	Type        string
	Op          int
	F           string
	Key         string
}

type life struct {
	id int
	// By the acquire's number: where its `invoke` stands.
	invoked map[int]int64
	// By key: which operation is its last unlock.
	unlock map[string]int
}

const never = math.MaxInt64

// A line's number is its time: so Porcupine judges the very order that the lines have. `nil`: there is no further history.
func read(lines *bufio.Scanner) []porcupine.Operation {
	operations := []porcupine.Operation{}
	lives := map[string]*life{}
	for number := int64(1); lines.Scan(); number++ {
		var at line
		if err := json.Unmarshal(lines.Bytes(), &at); err != nil {
			log.Fatalf("line %d: %v", number, err)
		}
		if at.Type == "end" {
			return operations
		}
		name := fmt.Sprintf("%s#%d", at.Writer, at.Incarnation)
		of := lives[name]
		if of == nil {
			of = &life{id: len(lives), invoked: map[int]int64{}, unlock: map[string]int{}}
			lives[name] = of
		}
		add := func(what kind, call, answer int64) {
			operations = append(operations, porcupine.Operation{ClientId: of.id, Input: input{what, of.id, at.Key}, Call: call, Return: answer})
		}
		switch at.Type + " " + at.F {
		case "invoke acquire":
			of.invoked[at.Op] = number
		case "fail acquire": // It took nothing: no operation of a mutex.
			delete(of.invoked, at.Op)
		case "info acquire":
			add(unanswered, of.invoked[at.Op], never)
			delete(of.invoked, at.Op)
		case "enter ":
			add(lock, of.invoked[at.Op], number)
			delete(of.invoked, at.Op)
		case "exit ":
			of.unlock[at.Key] = len(operations)
			add(unlock, number, never)
		case "ok release":
			operations[of.unlock[at.Key]].Return = number
		}
	}
	if err := lines.Err(); err != nil {
		log.Fatal(err)
	}
	return nil
}

type judgement struct {
	Operations int     `json:"operations"`
	Result     string  `json:"result"`
	Rounds     int     `json:"rounds"`
	ReadMillis float64 `json:"readMillis"`
	// Median of the rounds.
	CheckMillis float64 `json:"checkMillis"`
}

func millis(duration time.Duration) float64 { return float64(duration.Nanoseconds()) / 1e6 }

func say(what judgement) {
	if err := json.NewEncoder(os.Stdout).Encode(what); err != nil {
		log.Fatal(err)
	}
}

// Ends the process before it takes the machine's memory: then that is the result.
func guardMemory(most uint64) {
	for range time.Tick(100 * time.Millisecond) {
		var used runtime.MemStats
		runtime.ReadMemStats(&used)
		if used.HeapAlloc > most {
			say(judgement{Result: "OutOfMemory"})
			os.Exit(0)
		}
	}
}

func main() {
	timeout := flag.Duration("timeout", time.Minute, "for one check of one history")
	spend := flag.Duration("spend", 0, "repeat the check of each history for so long")
	memory := flag.Uint64("memory", 8<<30, "most bytes of heap")
	flag.Parse()
	go guardMemory(*memory)
	lines := bufio.NewScanner(bufio.NewReaderSize(os.Stdin, 1<<20))
	lines.Buffer(nil, 64<<20)
	for {
		began := time.Now()
		operations := read(lines)
		took := time.Since(began)
		if operations == nil {
			break
		}
		var result porcupine.CheckResult
		var rounds []time.Duration
		for first := time.Now(); len(rounds) == 0 || time.Since(first) < *spend; {
			began = time.Now()
			result = porcupine.CheckOperationsTimeout(mutex, operations, *timeout)
			rounds = append(rounds, time.Since(began))
		}
		slices.Sort(rounds)
		say(judgement{len(operations), string(result), len(rounds), millis(took), millis(rounds[len(rounds)/2])})
	}
}
