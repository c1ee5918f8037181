package ottla

import (
	"context"
	"strconv"
	"strings"
	"time"
)

// RandomSeed lets the broker choose the seed of turbulence. A failed test prints it.
const RandomSeed = -1

// WithTurbulence starts with turbulence, which begins again after [Broker.Clear] and [Broker.Reset].
func WithTurbulence(seed int) Option {
	if seed == RandomSeed {
		return WithFlags("--turbulence=random")
	}
	return WithFlags("--turbulence=" + strconv.Itoa(seed))
}

// Turbulence is what turbulence has done.
type Turbulence struct {
	Seed int
	// Faults has a rule for each changed request, newest first. [Broker.AddFault] with each changes the same requests.
	Faults []FaultRule
	// Omitted is the number of later changes that Faults lacks.
	Omitted int
}

// StartTurbulence makes the broker often do what a healthy cluster does rarely. It returns the seed.
func (b *Broker) StartTurbulence(ctx context.Context, seed int) (int, error) {
	parameters := object{}
	if seed != RandomSeed {
		parameters["seed"] = seed
	}
	var result struct {
		Seed int `json:"seed"`
	}
	err := b.call(ctx, "startTurbulence", parameters, &result)
	return result.Seed, err
}

// StopTurbulence ends the turbulence. It can be called repeatedly.
func (b *Broker) StopTurbulence(ctx context.Context) (Turbulence, error) {
	var result struct {
		Seed   int `json:"seed"`
		Faults []struct {
			FaultRule
			API      string `json:"api"`
			Delay    string `json:"delay"`
			Throttle string `json:"throttle"`
		} `json:"faults"`
		Omitted int `json:"omitted"`
	}
	err := b.call(ctx, "stopTurbulence", object{}, &result)
	done := Turbulence{Seed: result.Seed, Omitted: result.Omitted}
	for _, each := range result.Faults {
		rule := each.FaultRule
		rule.APIs = []string{each.API}
		rule.Delay = durationOf(each.Delay)
		rule.Throttle = durationOf(each.Throttle)
		done.Faults = append(done.Faults, rule)
	}
	return done, err
}

// durationOf reads text such as "30 ms". A rule without the duration has empty text, which gives 0.
func durationOf(text string) time.Duration {
	duration, _ := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
	return duration
}
