package ottla

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Security has what clients need for a broker [WithSecurity]: TLS and SASL.
type Security struct {
	Username string
	Password string
	// TLS trusts the certificate of the broker. It is nil with security.inter.broker.protocol=SASL_PLAINTEXT.
	TLS *tls.Config
	// CAFile has the certificate to trust as PEM. The file exists until the broker stops.
	CAFile string
	// Mechanism is PLAIN, unless sasl.enabled.mechanisms leaves it out.
	Mechanism string
}

// readSecurity reads the files that --secure has written.
func readSecurity(folder string) (*Security, error) {
	text, err := os.ReadFile(filepath.Join(folder, "librdkafka.conf"))
	if err != nil {
		return nil, fmt.Errorf("ottla: the settings for clients: %w", err)
	}
	settings := map[string]string{}
	for _, line := range strings.Split(string(text), "\n") {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		settings[name] = value
	}
	caFile := settings["ssl.ca.location"]
	certificate, err := os.ReadFile(caFile)
	if err != nil {
		return nil, fmt.Errorf("ottla: %w", err)
	}
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(certificate)
	security := &Security{
		Username:  settings["sasl.username"],
		Password:  settings["sasl.password"],
		CAFile:    caFile,
		Mechanism: settings["sasl.mechanism"],
	}
	if settings["security.protocol"] == "SASL_SSL" {
		security.TLS = &tls.Config{RootCAs: trusted}
	}
	return security, nil
}
