// Original file: synod/v1/agent_service.proto


export interface PartInput {
  'parent'?: (string) | undefined;
  'step'?: (string) | undefined;
  'index'?: (number) | undefined;
  'size'?: (number) | undefined;
  'item'?: (string) | undefined;
  'results'?: ({[key: string]: string}) | undefined;
  '_item'?: "item" | undefined;
}

export interface PartInput__Output {
  'parent': (string);
  'step': (string);
  'index': (number);
  'size': (number);
  'item'?: (string);
  'results': ({[key: string]: string});
  '_item'?: "item";
}
