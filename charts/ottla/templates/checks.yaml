{{- /* Mistakes in the values come first, because the obstacles of an upgrade may only follow from them. */}}
{{- $problems := print (include "ottla.unknownValues" .) (include "ottla.mistakes" .) | trim }}
{{- if $problems }}{{ $problems = print $problems (include "ottla.otherDefaults" .) }}{{ end }}
{{- if not $problems }}{{ $problems = include "ottla.obstacles" . | trim }}{{ end }}
{{- with $problems }}
{{- fail (printf "nothing was changed:\n- %s" (replace "\n" "\n- " .)) }}
{{- end }}
