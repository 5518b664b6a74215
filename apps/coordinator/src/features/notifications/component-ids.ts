/** Returns the id by which an alert names one component of one member, such as `c2/history`. */
export function componentId(memberId: string, component: string): string {
  return `${memberId}/${component}`;
}

export function splitComponentId(id: string): { readonly memberId: string; readonly component: string } {
  const at = id.lastIndexOf('/');
  return { memberId: id.slice(0, at), component: id.slice(at + 1) };
}
