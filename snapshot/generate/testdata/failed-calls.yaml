apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  annotations:
    meshwright.io/intents: cluster
  labels:
    app.kubernetes.io/managed-by: meshwright
  name: mw-failed-calls
  namespace: istio-system
spec:
  configPatches:
  - applyTo: CLUSTER
    match:
      proxy:
        proxyVersion: ^(1\.([3-9]\d|\d{3,})|[2-9]|\d{2,})\b
    patch:
      operation: ADD
      value:
        circuit_breakers:
          thresholds:
          - max_pending_requests: 32
            max_requests: 32
        connect_timeout: 2s
        dns_lookup_family: V4_PREFERRED
        dns_refresh_rate: 60s
        load_assignment:
          cluster_name: meshwright-agent
          endpoints:
          - lb_endpoints:
            - endpoint:
                address:
                  socket_address:
                    address: agent.istio-system.svc.cluster.local.
                    port_value: 15019
        name: meshwright-agent
        type: STRICT_DNS
        typed_extension_protocol_options:
          envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
            '@type': type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
            explicit_http_config:
              http2_protocol_options:
                connection_keepalive:
                  interval: 60s
                  timeout: 10s
        wait_for_warm_on_init: false
  - applyTo: NETWORK_FILTER
    match:
      context: SIDECAR_OUTBOUND
      listener:
        filterChain:
          filter:
            name: envoy.filters.network.http_connection_manager
      proxy:
        proxyVersion: ^(1\.([3-9]\d|\d{3,})|[2-9]|\d{2,})\b
    patch:
      operation: MERGE
      value:
        typed_config:
          '@type': type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          access_log:
          - filter:
              or_filter:
                filters:
                - and_filter:
                    filters:
                    - status_code_filter:
                        comparison:
                          op: GE
                          value:
                            default_value: 400
                            runtime_key: meshwright.unset
                    - extension_filter:
                        typed_config:
                          '@type': type.googleapis.com/envoy.extensions.access_loggers.filters.cel.v3.ExpressionFilter
                          expression: response.code_details != 'via_upstream'
                - response_flag_filter:
                    flags:
                    - UH
                    - UF
                    - UC
                    - UO
                    - UT
                    - NR
                    - NC
            typed_config:
              '@type': type.googleapis.com/envoy.extensions.access_loggers.open_telemetry.v3.OpenTelemetryAccessLogConfig
              attributes:
                values:
                - key: dst
                  value:
                    string_value: '%DOWNSTREAM_LOCAL_ADDRESS%'
                - key: flags
                  value:
                    string_value: '%RESPONSE_FLAGS%'
                - key: cluster
                  value:
                    string_value: '%UPSTREAM_CLUSTER_RAW%'
                - key: failure
                  value:
                    string_value: '%UPSTREAM_TRANSPORT_FAILURE_REASON%'
                - key: details
                  value:
                    string_value: '%RESPONSE_CODE_DETAILS%'
                - key: method
                  value:
                    string_value: '%REQ(:METHOD):10%'
                - key: path
                  value:
                    string_value: '%PATH(NQ):100%'
                - key: host
                  value:
                    string_value: '%REQ(:AUTHORITY):100%'
              common_config:
                grpc_service:
                  envoy_grpc:
                    cluster_name: meshwright-agent
                log_name: meshwright
                transport_api_version: V3
  - applyTo: LISTENER
    match:
      context: SIDECAR_OUTBOUND
      proxy:
        proxyVersion: ^(1\.([3-9]\d|\d{3,})|[2-9]|\d{2,})\b
    patch:
      operation: MERGE
      value:
        access_log:
        - filter:
            response_flag_filter:
              flags:
              - UH
              - UF
              - UO
              - NR
              - NC
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.access_loggers.open_telemetry.v3.OpenTelemetryAccessLogConfig
            attributes:
              values:
              - key: dst
                value:
                  string_value: '%DOWNSTREAM_LOCAL_ADDRESS%'
              - key: flags
                value:
                  string_value: '%RESPONSE_FLAGS%'
              - key: cluster
                value:
                  string_value: '%UPSTREAM_CLUSTER_RAW%'
              - key: failure
                value:
                  string_value: '%UPSTREAM_TRANSPORT_FAILURE_REASON%'
            common_config:
              grpc_service:
                envoy_grpc:
                  cluster_name: meshwright-agent
              log_name: meshwright
              transport_api_version: V3
  - applyTo: NETWORK_FILTER
    match:
      context: SIDECAR_INBOUND
      listener:
        filterChain:
          filter:
            name: envoy.filters.network.http_connection_manager
      proxy:
        proxyVersion: ^(1\.([3-9]\d|\d{3,})|[2-9]|\d{2,})\b
    patch:
      operation: MERGE
      value:
        typed_config:
          '@type': type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          access_log:
          - filter:
              or_filter:
                filters:
                - and_filter:
                    filters:
                    - status_code_filter:
                        comparison:
                          op: GE
                          value:
                            default_value: 400
                            runtime_key: meshwright.unset
                    - extension_filter:
                        typed_config:
                          '@type': type.googleapis.com/envoy.extensions.access_loggers.filters.cel.v3.ExpressionFilter
                          expression: response.code_details != 'via_upstream'
                - response_flag_filter:
                    flags:
                    - UH
                    - UF
                    - UC
                    - UO
                    - UT
                    - NR
                    - NC
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.http.rbac
                      path:
                      - key: enforced_engine_result
                      value:
                        string_match:
                          exact: denied
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.http.rbac
                      path:
                      - key: istio_dry_run_allow_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.http.rbac
                      path:
                      - key: istio_dry_run_deny_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
            typed_config:
              '@type': type.googleapis.com/envoy.extensions.access_loggers.open_telemetry.v3.OpenTelemetryAccessLogConfig
              attributes:
                values:
                - key: dst
                  value:
                    string_value: '%DOWNSTREAM_LOCAL_ADDRESS%'
                - key: flags
                  value:
                    string_value: '%RESPONSE_FLAGS%'
                - key: src
                  value:
                    string_value: '%DOWNSTREAM_DIRECT_REMOTE_ADDRESS_WITHOUT_PORT%'
                - key: caller
                  value:
                    string_value: '%DOWNSTREAM_PEER_URI_SAN%'
                - key: details
                  value:
                    string_value: '%RESPONSE_CODE_DETAILS%'
                - key: method
                  value:
                    string_value: '%REQ(:METHOD):10%'
                - key: path
                  value:
                    string_value: '%PATH(NQ):100%'
                - key: audit
                  value:
                    string_value: '%DYNAMIC_METADATA(envoy.filters.http.rbac:istio_dry_run_allow_shadow_engine_result)%'
                - key: auditDeny
                  value:
                    string_value: '%DYNAMIC_METADATA(envoy.filters.http.rbac:istio_dry_run_deny_shadow_engine_result)%'
              common_config:
                grpc_service:
                  envoy_grpc:
                    cluster_name: meshwright-agent
                log_name: meshwright
                transport_api_version: V3
  - applyTo: NETWORK_FILTER
    match:
      context: SIDECAR_INBOUND
      listener:
        filterChain:
          filter:
            name: envoy.filters.network.tcp_proxy
      proxy:
        proxyVersion: ^(1\.([3-9]\d|\d{3,})|[2-9]|\d{2,})\b
    patch:
      operation: MERGE
      value:
        typed_config:
          '@type': type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
          access_log:
          - filter:
              or_filter:
                filters:
                - response_flag_filter:
                    flags:
                    - UH
                    - UF
                    - UO
                    - NR
                    - NC
                - extension_filter:
                    typed_config:
                      '@type': type.googleapis.com/envoy.extensions.access_loggers.filters.cel.v3.ExpressionFilter
                      expression: connection.termination_details.startsWith('rbac_access_denied')
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.network.rbac
                      path:
                      - key: istio_dry_run_allow_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.network.rbac
                      path:
                      - key: istio_dry_run_deny_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
            typed_config:
              '@type': type.googleapis.com/envoy.extensions.access_loggers.open_telemetry.v3.OpenTelemetryAccessLogConfig
              attributes:
                values:
                - key: dst
                  value:
                    string_value: '%DOWNSTREAM_LOCAL_ADDRESS%'
                - key: flags
                  value:
                    string_value: '%RESPONSE_FLAGS%'
                - key: src
                  value:
                    string_value: '%DOWNSTREAM_DIRECT_REMOTE_ADDRESS_WITHOUT_PORT%'
                - key: caller
                  value:
                    string_value: '%DOWNSTREAM_PEER_URI_SAN%'
                - key: details
                  value:
                    string_value: '%CONNECTION_TERMINATION_DETAILS%'
                - key: audit
                  value:
                    string_value: '%DYNAMIC_METADATA(envoy.filters.network.rbac:istio_dry_run_allow_shadow_engine_result)%'
                - key: auditDeny
                  value:
                    string_value: '%DYNAMIC_METADATA(envoy.filters.network.rbac:istio_dry_run_deny_shadow_engine_result)%'
              common_config:
                grpc_service:
                  envoy_grpc:
                    cluster_name: meshwright-agent
                log_name: meshwright
                transport_api_version: V3
          access_log_options:
            access_log_flush_interval: 30s
  - applyTo: LISTENER
    match:
      context: SIDECAR_INBOUND
      proxy:
        proxyVersion: ^(1\.([3-9]\d|\d{3,})|[2-9]|\d{2,})\b
    patch:
      operation: MERGE
      value:
        access_log:
        - filter:
            or_filter:
              filters:
              - response_flag_filter:
                  flags:
                  - NR
              - extension_filter:
                  typed_config:
                    '@type': type.googleapis.com/envoy.extensions.access_loggers.filters.cel.v3.ExpressionFilter
                    expression: (connection.transport_failure_reason.startsWith('TLS_error:')
                      && connection.transport_failure_reason.contains('SSL routines'))
                      || connection.transport_failure_reason.endsWith('SDS')
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.access_loggers.open_telemetry.v3.OpenTelemetryAccessLogConfig
            attributes:
              values:
              - key: dst
                value:
                  string_value: '%DOWNSTREAM_LOCAL_ADDRESS%'
              - key: flags
                value:
                  string_value: '%RESPONSE_FLAGS%'
              - key: src
                value:
                  string_value: '%DOWNSTREAM_DIRECT_REMOTE_ADDRESS_WITHOUT_PORT%'
              - key: handshake
                value:
                  string_value: '%DOWNSTREAM_TRANSPORT_FAILURE_REASON%'
            common_config:
              grpc_service:
                envoy_grpc:
                  cluster_name: meshwright-agent
              log_name: meshwright
              transport_api_version: V3
  - applyTo: NETWORK_FILTER
    match:
      context: GATEWAY
      listener:
        filterChain:
          filter:
            name: envoy.filters.network.http_connection_manager
      proxy:
        proxyVersion: ^(1\.([3-9]\d|\d{3,})|[2-9]|\d{2,})\b
    patch:
      operation: MERGE
      value:
        typed_config:
          '@type': type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          access_log:
          - filter:
              or_filter:
                filters:
                - and_filter:
                    filters:
                    - status_code_filter:
                        comparison:
                          op: GE
                          value:
                            default_value: 400
                            runtime_key: meshwright.unset
                    - extension_filter:
                        typed_config:
                          '@type': type.googleapis.com/envoy.extensions.access_loggers.filters.cel.v3.ExpressionFilter
                          expression: response.code_details != 'via_upstream'
                - response_flag_filter:
                    flags:
                    - UH
                    - UF
                    - UC
                    - UO
                    - UT
                    - NR
                    - NC
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.http.rbac
                      path:
                      - key: enforced_engine_result
                      value:
                        string_match:
                          exact: denied
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.http.rbac
                      path:
                      - key: istio_dry_run_allow_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.http.rbac
                      path:
                      - key: istio_dry_run_deny_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
            typed_config:
              '@type': type.googleapis.com/envoy.extensions.access_loggers.open_telemetry.v3.OpenTelemetryAccessLogConfig
              attributes:
                values:
                - key: dst
                  value:
                    string_value: '%DOWNSTREAM_LOCAL_ADDRESS%'
                - key: flags
                  value:
                    string_value: '%RESPONSE_FLAGS%'
                - key: src
                  value:
                    string_value: '%DOWNSTREAM_DIRECT_REMOTE_ADDRESS_WITHOUT_PORT%'
                - key: sni
                  value:
                    string_value: '%REQUESTED_SERVER_NAME%'
                - key: caller
                  value:
                    string_value: '%DOWNSTREAM_PEER_URI_SAN%'
                - key: cluster
                  value:
                    string_value: '%UPSTREAM_CLUSTER_RAW%'
                - key: failure
                  value:
                    string_value: '%UPSTREAM_TRANSPORT_FAILURE_REASON%'
                - key: details
                  value:
                    string_value: '%RESPONSE_CODE_DETAILS%'
                - key: method
                  value:
                    string_value: '%REQ(:METHOD):10%'
                - key: path
                  value:
                    string_value: '%PATH(NQ):100%'
                - key: host
                  value:
                    string_value: '%REQ(:AUTHORITY):100%'
                - key: audit
                  value:
                    string_value: '%DYNAMIC_METADATA(envoy.filters.http.rbac:istio_dry_run_allow_shadow_engine_result)%'
                - key: auditDeny
                  value:
                    string_value: '%DYNAMIC_METADATA(envoy.filters.http.rbac:istio_dry_run_deny_shadow_engine_result)%'
              common_config:
                grpc_service:
                  envoy_grpc:
                    cluster_name: meshwright-agent
                log_name: meshwright
                transport_api_version: V3
  - applyTo: NETWORK_FILTER
    match:
      context: GATEWAY
      listener:
        filterChain:
          filter:
            name: envoy.filters.network.tcp_proxy
      proxy:
        proxyVersion: ^(1\.([3-9]\d|\d{3,})|[2-9]|\d{2,})\b
    patch:
      operation: MERGE
      value:
        typed_config:
          '@type': type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
          access_log:
          - filter:
              or_filter:
                filters:
                - response_flag_filter:
                    flags:
                    - UH
                    - UF
                    - UO
                    - NR
                    - NC
                - extension_filter:
                    typed_config:
                      '@type': type.googleapis.com/envoy.extensions.access_loggers.filters.cel.v3.ExpressionFilter
                      expression: connection.termination_details.startsWith('rbac_access_denied')
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.network.rbac
                      path:
                      - key: istio_dry_run_allow_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
                - metadata_filter:
                    match_if_key_not_found: false
                    matcher:
                      filter: envoy.filters.network.rbac
                      path:
                      - key: istio_dry_run_deny_shadow_engine_result
                      value:
                        string_match:
                          exact: denied
            typed_config:
              '@type': type.googleapis.com/envoy.extensions.access_loggers.open_telemetry.v3.OpenTelemetryAccessLogConfig
              attributes:
                values:
                - key: dst
                  value:
                    string_value: '%DOWNSTREAM_LOCAL_ADDRESS%'
                - key: flags
                  value:
                    string_value: '%RESPONSE_FLAGS%'
                - key: src
                  value:
                    string_value: '%DOWNSTREAM_DIRECT_REMOTE_ADDRESS_WITHOUT_PORT%'
                - key: sni
                  value:
                    string_value: '%REQUESTED_SERVER_NAME%'
                - key: caller
                  value:
                    string_value: '%DOWNSTREAM_PEER_URI_SAN%'
                - key: cluster
                  value:
                    string_value: '%UPSTREAM_CLUSTER_RAW%'
                - key: failure
                  value:
                    string_value: '%UPSTREAM_TRANSPORT_FAILURE_REASON%'
                - key: details
                  value:
                    string_value: '%CONNECTION_TERMINATION_DETAILS%'
                - key: audit
                  value:
                    string_value: '%DYNAMIC_METADATA(envoy.filters.network.rbac:istio_dry_run_allow_shadow_engine_result)%'
                - key: auditDeny
                  value:
                    string_value: '%DYNAMIC_METADATA(envoy.filters.network.rbac:istio_dry_run_deny_shadow_engine_result)%'
              common_config:
                grpc_service:
                  envoy_grpc:
                    cluster_name: meshwright-agent
                log_name: meshwright
                transport_api_version: V3
          access_log_options:
            access_log_flush_interval: 30s
  - applyTo: LISTENER
    match:
      context: GATEWAY
      proxy:
        proxyVersion: ^(1\.([3-9]\d|\d{3,})|[2-9]|\d{2,})\b
    patch:
      operation: MERGE
      value:
        access_log:
        - filter:
            or_filter:
              filters:
              - response_flag_filter:
                  flags:
                  - NR
              - extension_filter:
                  typed_config:
                    '@type': type.googleapis.com/envoy.extensions.access_loggers.filters.cel.v3.ExpressionFilter
                    expression: (connection.transport_failure_reason.startsWith('TLS_error:')
                      && connection.transport_failure_reason.contains('SSL routines'))
                      || connection.transport_failure_reason.endsWith('SDS')
          typed_config:
            '@type': type.googleapis.com/envoy.extensions.access_loggers.open_telemetry.v3.OpenTelemetryAccessLogConfig
            attributes:
              values:
              - key: dst
                value:
                  string_value: '%DOWNSTREAM_LOCAL_ADDRESS%'
              - key: flags
                value:
                  string_value: '%RESPONSE_FLAGS%'
              - key: src
                value:
                  string_value: '%DOWNSTREAM_DIRECT_REMOTE_ADDRESS_WITHOUT_PORT%'
              - key: sni
                value:
                  string_value: '%REQUESTED_SERVER_NAME%'
              - key: handshake
                value:
                  string_value: '%DOWNSTREAM_TRANSPORT_FAILURE_REASON%'
            common_config:
              grpc_service:
                envoy_grpc:
                  cluster_name: meshwright-agent
              log_name: meshwright
              transport_api_version: V3
