"""The public types of durable steps, whose implementation is in `synod._journal`.

A journal stores an error with the name of its class's module, so these classes must not move.
"""
