{{- define "millrace.nginx" -}}
{{- $routes := .Files.Get "gateway.conf" -}}
{{- if .Values.ipv6 }}{{ $routes = replace "listen 8080;" "listen [::]:8080 ipv6only=off;" $routes }}{{ end -}}
{{- $byContainerName := "default $module:8080;" -}}
{{- if not (contains $byContainerName $routes) }}{{ fail (printf "gateway.conf must contain `%s`." $byContainerName) }}{{ end -}}
daemon off;
pid /tmp/nginx.pid;
# Less severe entries quote addresses, which can contain read tokens.
error_log stderr crit;
# Streams never end by themselves.
worker_shutdown_timeout 25s;
events { worker_connections 16384; }
http {
    {{- range list "client_body" "proxy" "fastcgi" "uwsgi" "scgi" }}
    {{ . }}_temp_path /tmp/{{ . }};
    {{- end }}

    # A Service keeps its address, so nginx resolves these once and needs no name server of its own.
    {{- range $module, $_ := .Values.modules }}
    upstream {{ $module }} { server {{ include "millrace.componentName" (dict "root" $ "component" $module) }}:{{ $.Values.service.port }}; }
    {{- end }}
{{ regexReplaceAll "(?m)^ *(# Docker's name server|resolver).*\n" $routes "" | replace $byContainerName "default $module;" | trim | nindent 4 }}
}
{{- end }}

{{- if eq .Values.layout "split" }}
{{- $name := include "millrace.componentName" (dict "root" $ "component" "gateway") }}
{{- $config := include "millrace.nginx" . }}
apiVersion: v1
kind: ConfigMap
{{ include "millrace.metadata" (dict "root" $ "component" "gateway" "name" $name) }}
data:
  nginx.conf: | {{- $config | nindent 4 }}
---
{{- /* The checksum replaces the pods when the routes change. */}}
{{ include "millrace.deployment" (dict "root" $ "component" "gateway" "replicas" .Values.gateway.replicas "annotations" (dict "checksum/config" (sha256sum $config))) }}
      containers:
        - name: nginx
          image: {{ .Values.gateway.image | quote }}
          command: [nginx, -e, stderr, -c, /etc/millrace/nginx.conf]
          resources: {{- .Values.gateway.resources | default dict | toYaml | nindent 12 }}
          {{- include "millrace.container" $ | nindent 10 }}
          readinessProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 5
          volumeMounts:
            - { name: config, mountPath: /etc/millrace, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: config, configMap: { name: {{ $name | quote }} } }
        - { name: tmp, emptyDir: {} }
{{ include "millrace.serviceAndBudget" (dict "root" $ "component" "gateway" "name" (include "millrace.name" $) "port" .Values.service.port) }}
{{- end }}
