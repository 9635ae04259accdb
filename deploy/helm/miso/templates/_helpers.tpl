{{/* What a pod of ours is known by. An installed DaemonSet refuses another selector. */}}
{{- define "miso.selector" -}}
app.kubernetes.io/name: miso-node
{{- end }}

{{- define "miso.labels" -}}
{{ include "miso.selector" . }}
app.kubernetes.io/part-of: miso
{{- end }}

{{- define "miso.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* Whether a new node takes the data of the old one over, which runs beside it. */}}
{{- define "miso.takesOver" -}}
{{- if and .Values.handOver (eq .Values.network "pod") (eq .Values.storage.volume "hostPath") }}true{{ end }}
{{- end }}

{{/* The direct port; empty if it is off. Values of an earlier release do not have it. */}}
{{- define "miso.directPort" -}}
{{- $port := .Values.ports.direct | default 5004 | toString }}
{{- if ne $port "off" }}{{ $port }}{{ end }}
{{- end }}

{{/* The Redis port; empty if it is off. Values of an earlier release do not have it. */}}
{{- define "miso.redisPort" -}}
{{- if (.Values.redis).enabled }}{{ .Values.redis.port | default 6379 }}{{ end }}
{{- end }}

{{/* The Secret with the certificate of the nodes; empty where they have none. Values of an earlier release have no section for it. */}}
{{- define "miso.certificate" -}}
{{- $security := .Values.security | default dict }}
{{- if $security.existingSecret }}
{{- $security.existingSecret }}
{{- else if (($security.certManager).issuerRef).name }}
{{- "miso-node-certificate" }}
{{- else if $security.open }}
{{- else if not .Release.IsUpgrade }}
{{- fail "security: choose how clients authenticate. Set security.existingSecret to a Secret with the files from 'miso ca node', or set security.certManager.issuerRef and security.functionKeys, or set security.open=true to run without authentication" }}
{{- else }}
{{- $secret := dig "metadata" "annotations" "miso/certificate" "" (lookup "apps/v1" "DaemonSet" .Release.Namespace "miso-node") }}
{{- if eq $secret "miso-node-certificate" }}
{{- fail "security.certManager: the nodes use a certificate from cert-manager. Set its issuerRef again, or set security.open=true to run without authentication" }}
{{- end }}
{{- $secret }}
{{- end }}
{{- end }}

{{/* Who is served without proof although there are certificates. */}}
{{- define "miso.openTo" -}}
{{- $openTo := (.Values.security).openTo | default list }}
{{- if (.Values.serviceMonitor).enabled }}
{{- $openTo = append $openTo "metrics" | uniq }}
{{- end }}
{{- join "," $openTo }}
{{- end }}

{{/* The node's variables for the section site, as YAML. Empty values are left out, so that env or the ConfigMap can set them. */}}
{{- define "miso.siteVariables" -}}
{{- $site := .Values.site | default dict }}
{{- if and $site.uplinks (not $site.name) }}
{{- fail "site.uplinks: set site.name too, because the parent tells its children apart by their names" }}
{{- end }}
{{- $bandwidth := ternary (int64 $site.bandwidth) $site.bandwidth (kindIs "float64" $site.bandwidth) }}
{{- range $name, $value := dict "MISO_SITE" $site.name "MISO_UPLINKS" (join "," $site.uplinks) "MISO_SITE_PREFIXES" (join "," $site.prefixes) "MISO_SITE_KEYS" (join "," $site.keys) "MISO_SITE_FUNCTIONS" (join "," $site.functions) "MISO_UPLINK_BANDWIDTH" $bandwidth "MISO_UPLINK_INTERVAL" $site.interval }}
{{- if $value }}
{{- if hasKey $.Values.env $name }}
{{- fail (printf "env.%s: the chart sets this variable from the section site; remove it from env" $name) }}
{{- end }}
- name: {{ $name }}
  value: {{ $value | toString | replace "$" "$$" | quote }}
{{- end }}
{{- end }}
{{- end }}

{{/* The name in the certificate that cert-manager issues. */}}
{{- define "miso.certificateUri" -}}
{{- $certManager := .Values.security.certManager }}
{{- if and $certManager.permit (.Values.site).name }}
{{- printf "miso-site://%s/%s?%s" $certManager.cluster .Values.site.name $certManager.permit }}
{{- else if $certManager.permit }}
{{- fail "security.certManager.permit: set site.name too" }}
{{- else if (.Values.site).uplinks }}
{{- fail "security.certManager.permit: a site with uplinks needs limits, for example read=catalog/&write=shop-17/, or write=* for all objects" }}
{{- else }}
{{- printf "spiffe://%s/miso-node" $certManager.cluster }}
{{- end }}
{{- end }}

{{/* The DNS names of the Service. If the namespace could be a top-level domain, such as dev, anyone could register miso-node.NAMESPACE. */}}
{{- define "miso.serviceNames" -}}
{{- $name := printf "miso-node.%s" .Release.Namespace -}}
miso-node,{{ if regexMatch "^(miso|default)$|^[^-]+-[^-]" .Release.Namespace }}{{ $name }},{{ end }}{{ $name }}.svc,{{ $name }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The node's variables for the section triggers, as YAML. */}}
{{- define "miso.triggerVariables" -}}
{{- $triggers := .Values.triggers | default dict }}
{{- if and $triggers.definitions (not $triggers.existingSecret) }}
{{- fail "triggers.existingSecret: name a Secret whose key 'secret' signs the requests of the triggers" }}
{{- end }}
{{- range $name, $value := dict "MISO_TRIGGERS" $triggers.definitions "MISO_TRIGGER_SECRET" $triggers.existingSecret "MISO_TRIGGER_CA_FILE" $triggers.caConfigMap }}
{{- if and $value (hasKey $.Values.env $name) }}
{{- fail (printf "env.%s: the chart sets this variable from the section triggers; remove it from env" $name) }}
{{- end }}
{{- end }}
{{- with $triggers.definitions }}
- name: MISO_TRIGGERS
  value: {{ toJson . | replace "$" "$$" | quote }}
{{- end }}
{{- with $triggers.existingSecret }}
- name: MISO_TRIGGER_SECRET
  valueFrom:
    secretKeyRef:
      name: {{ quote . }}
      key: secret
{{- end }}
{{- if $triggers.caConfigMap }}
- name: MISO_TRIGGER_CA_FILE
  value: "/etc/miso/triggers/ca.crt"
{{- end }}
{{- end }}
