{{- if eq (toString .Values.enabled) "false" }}
{{- fail "`enabled: false` works only in a parent chart whose dependency has `condition: millrace.enabled`." }}
{{- end }}
{{- $split := eq .Values.layout "split" }}
{{- range $module, $own := .Values.modules }}
{{- if and $own (not $split) }}{{ fail (printf "`modules.%s` needs `layout: split`." $module) }}{{ end }}
{{- end }}
{{- $account := .Values.serviceAccount | default dict }}
{{- $accountName := $account.name }}
{{- if $account.create }}
{{- $accountName = $accountName | default (include "millrace.name" .) }}
---
apiVersion: v1
kind: ServiceAccount
{{ include "millrace.metadata" (dict "root" . "component" "all" "name" $accountName) }}
  annotations: {{- $account.annotations | default dict | toYaml | nindent 4 }}
{{- else if $account.annotations }}
{{- fail "`serviceAccount.annotations` need `serviceAccount.create: true`." }}
{{- end }}
{{- /*
Versions with different formats of the data cannot run side by side, so a rolling update would never
end. With the format in its name, Helm replaces a Deployment instead (ADR 282).
*/}}
{{- $minor := toString .Values.image.tag | trimPrefix "v" | trunc 4 }}
{{- $suffix := dig $minor "-v6" (dict "0.4." "-v3" "0.5." "-v5") }}
{{- range $component, $own := $split | ternary .Values.modules (dict "all" dict) }}
{{- $values := mergeOverwrite (pick $.Values "replicas" "resources" "settings" "secrets" | deepCopy) $own }}
{{- $part := dict "root" $ "component" $component }}
---
{{ include "millrace.deployment" (dict "root" $ "component" $component "replicas" $values.replicas "suffix" $suffix) }}
      {{- with $accountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      containers:
        - name: millrace
          image: {{ printf "%s:%s" $.Values.image.repository ($.Values.image.tag | default $.Chart.AppVersion) | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          env: {{- include "millrace.environment" (dict "component" $component "ipv6" $.Values.ipv6 "settings" $values.settings "secrets" $values.secrets) | trim | nindent 12 }}
          resources: {{- $values.resources | default dict | toYaml | nindent 12 }}
          {{- include "millrace.container" $ | nindent 10 }}
          # Six hours, because a killed migration begins anew. Without Kafka or Postgres, the process
          # ends by itself.
          startupProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 10800
          readinessProbe:
            httpGet: { path: {{ $.Values.readinessPath }}, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            # The rest of /data stays read-only: with an empty key in a Secret, a pod fails instead
            # of generating its own.
            - { name: spool, mountPath: /data/spool }
            - { name: tmp, mountPath: /tmp }
            {{- with $.Values.volumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - { name: spool, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
        {{- with $.Values.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
{{ include "millrace.serviceAndBudget" (dict "root" $ "component" $component "name" (include "millrace.componentName" $part) "port" $.Values.service.port) }}
{{- end }}
