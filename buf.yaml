version: v2
modules:
  - path: proto
lint:
  use:
    - STANDARD
  ignore:
    # These third-party protos are copied unchanged, so they are not linted.
    - proto/google
breaking:
  use:
    - FILE
    - FIELD_NO_DELETE_UNLESS_NAME_RESERVED
    - FIELD_NO_DELETE_UNLESS_NUMBER_RESERVED
  except:
    # No Go module is published, so the path in go_package is a placeholder that no program imports.
    - FILE_SAME_GO_PACKAGE
  ignore:
    - proto/google
  ignore_only:
    # Only coordinators of one version use this service. A field may be removed if its number and name are reserved.
    FIELD_NO_DELETE:
      - proto/synod/v1/paxos_service.proto
