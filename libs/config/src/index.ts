export { BACKUP_KEY_OPTIONS, backupPassphrase } from './backup-key.js';
export { restrictDirectory } from './restrict-directory.js';
export { UsageCommand } from './command.js';
export { readConfigFile } from './config-file.js';
export { CONFIG_OPTIONS, defineOptions } from './define-options.js';
export type { OptionsDefinition } from './define-options.js';
export { decodeDuration, formatDuration, unitOf } from './duration.js';
export { addFlags, checkedValue, resolveFlags } from './flags.js';
export type { Environment } from './flags.js';
export { withoutJsonComments } from './json-comments.js';
export { kebabCase, optionName } from './names.js';
export { nearestName, suggestionText } from './nearest-name.js';
export { matchChoice, option } from './option.js';
export type { OptionDefinition, ResolvedOptions } from './option.js';
export {
  CONSUL_OPTIONS,
  consulSettings,
  LOG_OPTIONS,
  PEER_OPTIONS,
  rpcSecurity,
  SECURITY_OPTIONS,
} from './shared-options.js';
export type { ConsulValues } from './shared-options.js';
export { decodeSize, formatSize } from './size.js';
export { decodeText, MAX_TEXT_BYTES, readBytes } from './text.js';
export { InformationRequested, UsageError } from './usage-error.js';
export { Literal, readYaml } from './yaml-text.js';
export type { YamlDocument, YamlPath } from './yaml-text.js';
export { ZOOKEEPER_OPTIONS, zookeeperSettings } from './zookeeper-options.js';
export type { ZooKeeperSettings, ZooKeeperValues } from './zookeeper-options.js';
