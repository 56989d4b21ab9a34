// Evaluates a health check for one object, with the interpreters of Flux (cel-go) and Argo CD (gopher-lua).
// Reads {"cel": [EXPRESSION...], "lua": SCRIPT, "object": OBJECT}, and prints {"cel": [true | false | ERROR...], "lua": STATUS}.
package main

import (
	"encoding/json"
	"log"
	"os"

	"cel.dev/cel-go/cel"
	lua "github.com/yuin/gopher-lua"
)

func main() {
	var input struct {
		Cel    []string
		Lua    string
		Object map[string]any
	}
	check(json.NewDecoder(os.Stdin).Decode(&input))
	results := []any{}
	for _, expression := range input.Cel {
		results = append(results, evaluateCel(expression, input.Object))
	}
	check(json.NewEncoder(os.Stdout).Encode(map[string]any{"cel": results, "lua": evaluateLua(input.Lua, input.Object)}))
}

// As in Flux, the expression is not type-checked, and each top-level field is a variable.
func evaluateCel(expression string, object map[string]any) any {
	env, err := cel.NewEnv()
	check(err)
	ast, issues := env.Parse(expression)
	check(issues.Err())
	program, err := env.Program(ast)
	check(err)
	value, _, err := program.Eval(object)
	if err != nil {
		return err.Error()
	}
	return value.Value()
}

// Argo CD withholds most libraries from a script, so it gets none here.
func evaluateLua(script string, object map[string]any) string {
	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer state.Close()
	state.SetGlobal("obj", toLua(state, object))
	check(state.DoString(script))
	return state.GetField(state.Get(-1), "status").String()
}

func toLua(state *lua.LState, value any) lua.LValue {
	switch typed := value.(type) {
	case bool:
		return lua.LBool(typed)
	case float64:
		return lua.LNumber(typed)
	case string:
		return lua.LString(typed)
	case []any:
		table := state.NewTable()
		for _, item := range typed {
			table.Append(toLua(state, item))
		}
		return table
	case map[string]any:
		table := state.NewTable()
		for key, item := range typed {
			table.RawSetString(key, toLua(state, item))
		}
		return table
	}
	return lua.LNil
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
