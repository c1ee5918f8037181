{{/* One line for each piece of advice on values that this chart does not have, by files/names.yaml. */}}
{{- define "ottla.unknownValues" -}}
{{- $table := .Files.Get "files/names.yaml" | fromYaml }}
{{- $found := dict }}
{{- include "ottla.visitValues" (list (dict "root" . "table" $table "found" $found "seen" dict) "" .Values) }}
{{- range $advice, $paths := $found }}
{{ join ", " $paths }}: {{ $advice }}
{{- end }}
{{- end }}

{{/* For values with names of Bitnami's chart, one line for each default of that chart on which they may rely. */}}
{{- define "ottla.otherDefaults" -}}
{{- $table := .Files.Get "files/names.yaml" | fromYaml }}
{{- $seen := dict }}
{{- include "ottla.visitValues" (list (dict "root" . "table" $table "found" dict "seen" $seen) "" .Values) }}
{{- if contains "bitnami" .Values.image.repository }}{{ $_ := set $seen "image.repository" true }}{{ end }}
{{- $paths := keys $seen | join "\n" }}
{{- if and $seen (eq (int .Values.replicaCount) 1) (not (regexMatch `(?m)^controller\.replicaCount$` $paths)) (not (.Values.broker).replicaCount) }}
these values start one node, where Bitnami's chart has three by default: for three, write replicaCount: 3
{{- end }}
{{- if and $seen (eq .Values.listeners.client.protocol "PLAINTEXT") (not (regexMatch `(?m)^(auth\.clientProtocol|listeners\.\w+\.protocol|allowPlaintextListener)$` $paths)) }}
with these values clients need no password, where Bitnami's chart has SASL by default: for SASL, write listeners.client.protocol: SASL_PLAINTEXT and sasl.existingSecret
{{- end }}
{{- end }}

{{/* Takes the state of ottla.unknownValues, the path of a section with its dot, and the section. Adds paths to `found`, and those of Bitnami to `seen`. */}}
{{- define "ottla.visitValues" -}}
{{- $state := first . }}
{{- $prefix := index . 1 }}
{{- $own := print " " $state.table.own " " }}
{{- range $key, $value := last . }}
  {{- $path := print $prefix $key }}
  {{- $name := $path }}
  {{- range $pattern, $replacement := $state.table.renamed }}{{ $name = regexReplaceAll $pattern $name $replacement }}{{ end }}
  {{- $advice := "" }}
  {{- $isBitnami := ne $name $path }}
  {{- if not (contains (print " " $name " ") $own) }}
    {{- range $state.table.rules }}{{ $isBitnami = or $isBitnami (regexMatch (printf "^(%s)$" .names) $name) }}{{ end }}
  {{- end }}
  {{- /* `enabled` is the switch of any dependency. */}}
  {{- if and $isBitnami (ne $path "enabled") (not (contains (print " " $path ".") $own)) }}{{ $_ := set $state.seen $path true }}{{ end }}
  {{- /* Nothing but empty values. */}}
  {{- if not (regexReplaceAll `"[^"]*":|""|null|[][{},]` (toJson $value) "") }}
  {{- else if eq (print $path "=" $value) "controller.replicaCount=0" }}
    {{- $advice = "remove it. The first three nodes are the controllers" }}
  {{- else if contains "." $key }}
    {{- $advice = "write each part of this name on a level of its own. A config belongs into overrideConfiguration" }}
  {{- else if contains (print " " $name " ") $own }}
    {{- $ours := $state.root.Values }}
    {{- range splitList "." $name }}{{ $ours = get ($ours | default dict) . }}{{ end }}
    {{- if ne (toJson $ours) (toJson $value) }}{{ $advice = printf "write %s: %s instead" $name (toJson $value) }}{{ end }}
  {{- else if and (kindIs "map" $value) (or (contains (print " " $name ".") $own) (regexMatch (printf "^(%s)$" $state.table.sections) $name)) }}
    {{- include "ottla.visitValues" (list $state (print $path ".") $value) }}
  {{- else }}
    {{- $advice = include "ottla.advice" (list $state $name $value) }}
  {{- end }}
  {{- with $advice }}{{ $_ := set $state.found . (append (get $state.found . | default list) $path) }}{{ end }}
{{- end }}
{{- end }}

{{/* Takes the state of ottla.unknownValues, a name and its value. Empty if the value means what the chart does anyway. */}}
{{- define "ottla.advice" -}}
{{- $state := first . }}
{{- $name := index . 1 }}
{{- $value := last . }}
{{- $rule := dict "advice" "remove it, or correct the name. `helm show values` lists the values of this chart" }}
{{- range reverse $state.table.rules }}{{ if regexMatch (printf "^(%s)$" .names) $name }}{{ $rule = . }}{{ end }}{{ end }}
{{- if kindIs "map" $value }}{{ $value = get $value ($rule.switch | default "enabled") }}{{ end }}
{{- $text := include "ottla.text" $value }}
{{- $accept := $rule.accept | default "" | replace "PROTOCOL" $state.root.Values.listeners.client.protocol }}
{{- if and $accept (regexMatch (printf "(?i)^(%s)$" $accept) $text) }}
{{- else if $rule.isConfig }}
  {{- /* Bitnami's numbers may begin with an underscore. */}}
  {{- printf "write %s: %s in overrideConfiguration instead" (snakecase $name | replace "_" ".") (trimPrefix "_" $text) }}
{{- else }}
  {{- $rule.advice }}
{{- end }}
{{- end }}
