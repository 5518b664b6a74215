"""How a handler's function is called, and how its options are combined. `synod.handlers` has the public classes."""
