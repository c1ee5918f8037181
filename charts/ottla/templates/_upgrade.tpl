{{/* What a rolling update cannot do. Tools that only render the chart get nothing from `lookup`, and so skip these checks. */}}

{{- define "ottla.deleteClaims" -}}
kubectl delete pvc -n {{ .Release.Namespace }} -l app.kubernetes.io/name={{ include "ottla.name" . }},app.kubernetes.io/instance={{ .Release.Name }}
{{- end }}

{{- define "ottla.stopAll" -}}
Run `kubectl delete statefulset -n {{ .Release.Namespace }} {{ include "ottla.fullname" . }} --cascade=foreground`, which stops all nodes and keeps their volumes, and repeat this upgrade
{{- end }}

{{/* Takes the spec of a pod. Returns the variables of its node as JSON. */}}
{{- define "ottla.variablesOf" -}}
{{- $variables := dict }}
{{- range .containers }}
{{- if eq .name "kafka" }}{{ range .env }}{{ $_ := set $variables .name (.value | default "") }}{{ end }}{{ end }}
{{- end }}
{{- toJson $variables }}
{{- end }}

{{/* One character for each pod that exists and stays: `+` if it is ready, otherwise `-`. */}}
{{- define "ottla.readiness" -}}
{{- $name := include "ottla.fullname" . }}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- range until (min .Values.replicaCount (($installed.spec).replicas | default .Values.replicaCount) | int) }}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name .) }}
{{- $isReady := false }}
{{- range ($pod.status).conditions }}{{ if eq .type "Ready" }}{{ $isReady = eq .status "True" }}{{ end }}{{ end }}
{{- and $isReady (not ($pod.metadata).deletionTimestamp) | ternary "+" "-" }}
{{- end }}
{{- end }}

{{/* One line for each reason against this install or upgrade, with the steps that do it. */}}
{{- define "ottla.obstacles" -}}
{{- $name := include "ottla.fullname" . }}
{{- $namespace := .Release.Namespace }}
{{- $installed := lookup "apps/v1" "StatefulSet" $namespace $name }}
{{- /* The first pod is the last that an upgrade replaces. It also outlives a StatefulSet that was deleted to enlarge the volumes. */}}
{{- $first := lookup "v1" "Pod" $namespace (print $name "-0") }}
{{- $running := and (not ($first.metadata).deletionTimestamp) $first.spec | default (($installed.spec).template).spec }}
{{- $variables := include "ottla.variablesOf" ($running | default dict) | fromJson }}
{{- if $installed }}
{{- include "ottla.fixedFields" (list . $installed) }}
{{- else if .Release.IsUpgrade }}
{{- range (lookup "apps/v1" "StatefulSet" $namespace "").items }}
{{- $annotations := .metadata.annotations | default dict }}
{{- $isOfChart := and (hasKey (include "ottla.variablesOf" .spec.template.spec | fromJson) "VOTER_COUNT") (eq (dig "ottla/chart" $.Template.BasePath $annotations) $.Template.BasePath) }}
{{- if and $isOfChart (eq (get $annotations "meta.helm.sh/release-name") $.Release.Name) }}
nameOverride and fullnameOverride cannot rename {{ .metadata.name }} to {{ $name }}: the new pods would have empty volumes. Keep the name, or install a second release and copy the data
{{- end }}
{{- end }}
{{- end }}
{{- if $variables.VOTER_COUNT }}
{{- include "ottla.runningNodes" (list . $installed $variables) }}
{{- else if and (eq (int .Values.replicaCount) 1) .Values.persistence.enabled (lookup "v1" "PersistentVolumeClaim" $namespace (print "data-" $name "-0")) (lookup "v1" "PersistentVolumeClaim" $namespace (print "data-" $name "-2")) }}
the volumes of {{ $name }} belong to a former cluster of three nodes, which one node cannot run. Set replicaCount to 3 to go on with its data. To start empty, delete the claims: `{{ include "ottla.deleteClaims" . }}`
{{- end }}
{{- end }}

{{/* Takes the root and the StatefulSet, of which Kubernetes lets neither the selector nor the claims change. */}}
{{- define "ottla.fixedFields" -}}
{{- $root := first . }}
{{- $installed := last . }}
{{- $name := $installed.metadata.name }}
{{- $namespace := $root.Release.Namespace }}
{{- $persistence := $root.Values.persistence }}
{{- $label := get $installed.spec.selector.matchLabels "app.kubernetes.io/name" }}
{{- if ne $label (include "ottla.name" $root) }}
nameOverride cannot change from {{ $label }} while the StatefulSet exists. {{ include "ottla.stopAll" $root }}
{{- end }}
{{- $claim := ($installed.spec.volumeClaimTemplates | default list | first | default dict).spec }}
{{- $orphan := printf "`kubectl delete statefulset -n %s %s --cascade=orphan`, which leaves the pods running, and repeat this upgrade" $namespace $name }}
{{- if ne (empty $claim) (not $persistence.enabled) }}
persistence.enabled cannot change: the node would lose its data. To start empty, uninstall the release and install it again
{{- else if $claim }}
{{- $size := $claim.resources.requests.storage }}
{{- $growth := subf (include "ottla.quantity" $persistence.size) (include "ottla.quantity" $size) }}
{{- $class := hasKey $claim "storageClassName" | ternary ($claim.storageClassName | default "-") "" }}
{{- if or (lt $growth 0.0) (ne $class (include "ottla.storageClass" $root)) }}
the volumes have {{ $size }} of {{ empty $class | ternary "the default class" (print "the class " $class) }}, and can neither shrink nor change their class: restore persistence.size and the storageClass, also in global.
{{- if gt (int $installed.spec.replicas) 1 }} To replace them, run {{ $orphan }}. Then delete the claim and the pod of one node at a time, and wait until it is ready. A topic with one replica loses its records
{{- else }} To replace the volume, install a second release and copy the data
{{- end }}
{{- else if gt $growth 0.0 }}
persistence.size cannot grow from {{ $size }} in an upgrade alone. Run `kubectl patch pvc -n {{ $namespace }}{{ range until (int $installed.spec.replicas) }} data-{{ $name }}-{{ . }}{{ end }} -p '{"spec":{"resources":{"requests":{"storage":"{{ $persistence.size }}"}}}}'`, then {{ $orphan }}
{{- end }}
{{- end }}
{{- end }}

{{/* Takes the root, the StatefulSet if it exists, and the variables of a running node. */}}
{{- define "ottla.runningNodes" -}}
{{- $root := first . }}
{{- $installed := index . 1 }}
{{- $variables := last . }}
{{- $values := $root.Values }}
{{- $name := include "ottla.fullname" $root }}
{{- $namespace := $root.Release.Namespace }}
{{- $count := int $values.replicaCount }}
{{- $isRolling := ne (($values.updateStrategy).type | toString) "OnDelete" }}
{{- $location := $variables.OTTLA_REMOTE_STORAGE }}
{{- if and $location (ne $location $values.tieredStorage.location) (not (contains $location (toJson $values.extraEnvVars))) }}
tieredStorage.location cannot change from {{ $location }} while nodes run, because records may exist only there. {{ include "ottla.stopAll" $root }}. Before you repeat it, copy all objects to the new location
{{- end }}
{{- if eq $variables.VOTER_COUNT "1" }}
  {{- /* New voters wait for the first pod, which is replaced only when they are ready. */}}
  {{- if and (gt $count 1) $installed (not $installed.spec.volumeClaimTemplates) }}
replicaCount cannot grow from 1 without persistence: the node would lose its data. Install a new release
  {{- else if gt $count 1 }}
replicaCount cannot grow from 1 while the node runs. {{ include "ottla.stopAll" $root }}
  {{- end }}
{{- else if eq $count 1 }}
replicaCount cannot go below 3 in a cluster: the first three nodes hold its metadata
{{- else if $isRolling }}
  {{- $between := "(?m)^(sasl\\.mechanism\\.|listener\\.name\\.(internal|controller)\\.(.*\\.)?sasl\\.).*$" }}
  {{- $before := get ((lookup "v1" "ConfigMap" $namespace $name).data | default dict) "server.properties" }}
  {{- $protocol := $variables.OTTLA_CLIENT_SECURITY_PROTOCOL }}
  {{- $ready := include "ottla.readiness" $root }}
  {{- $checksum := include "ottla.nodeTemplate" $root | sha256sum }}
  {{- $replacesPods := and $installed (or (ne (dig "metadata" "annotations" "checksum/template" "" $installed) $checksum) (eq (($installed.spec.updateStrategy).type | toString) "OnDelete")) }}
  {{- if ne $protocol $values.listeners.client.protocol }}
listeners.client.protocol cannot change from {{ $protocol }} in a rolling update: a new pod would reach no old one. {{ include "ottla.stopAll" $root }}
  {{- else if ne $variables.POD_DOMAIN (include "ottla.domain" $root) }}
clusterDomain cannot change in a rolling update: the nodes know each other as *.{{ $variables.POD_DOMAIN }}. {{ include "ottla.stopAll" $root }}
  {{- else if and $before (hasPrefix "SASL" $protocol) (ne (regexFindAll $between $before -1 | toJson) (regexFindAll $between (include "ottla.properties" $root) -1 | toJson)) }}
overrideConfiguration cannot change how the nodes sign in to each other in a rolling update. {{ include "ottla.stopAll" $root }}
  {{- else if and $replacesPods (not (contains "+" $ready)) }}
no pod is ready, and a rolling update would wait forever for the first one that it replaces. Wait if they are starting. If this upgrade is the repair: {{ include "ottla.stopAll" $root }}
  {{- /* Kubernetes replaces the pods from the highest number down, whatever the state of the lower ones. */}}
  {{- else if and $replacesPods (contains "-+" $ready) }}
  {{- $pod := printf "%s-%d" $name (regexFind "^\\+*" $ready | len) }}
the pod {{ $pod }} is not ready, and a rolling update would stop a second node. Wait until it is ready. If this upgrade is its repair, repeat it with `--set updateStrategy.type=OnDelete`, run `kubectl delete pod -n {{ $namespace }} {{ $pod }}`, and when that is ready, repeat it with `--set updateStrategy.type=RollingUpdate`
  {{- end }}
{{- end }}
{{- end }}
