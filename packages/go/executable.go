package ottla

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
)

// findExecutable looks on the path, and then in the folder of "go install", which often is not on the path.
func findExecutable() (string, error) {
	path, err := exec.LookPath("ottla")
	if err == nil {
		return path, nil
	}
	var env struct{ GOBIN, GOPATH string }
	output, _ := exec.Command("go", "env", "-json", "GOBIN", "GOPATH").Output()
	if json.Unmarshal(output, &env) == nil && env.GOPATH != "" {
		folder := cmp.Or(env.GOBIN, filepath.Join(filepath.SplitList(env.GOPATH)[0], "bin"))
		if path, err := exec.LookPath(filepath.Join(folder, "ottla")); err == nil {
			return path, nil
		}
	}
	return "", fmt.Errorf("ottla: put the executable on the path, under the name ottla, "+
		"or run npm run install:go in a clone of Ottla: %w", err)
}
