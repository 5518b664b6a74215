interface Resource {
  stop(): Promise<void>;
}

/** Registers a resource to be stopped later, and returns it. */
export type Keep = <T extends Resource>(resource: T) => T;

/** Runs `work`, and then stops the resources that it registered, in reverse order, even if it has failed. */
export async function withResources<T>(work: (keep: Keep) => Promise<T>): Promise<T> {
  const resources: Resource[] = [];
  try {
    return await work((resource) => {
      resources.unshift(resource);
      return resource;
    });
  } finally {
    for (const resource of resources) await resource.stop();
  }
}
