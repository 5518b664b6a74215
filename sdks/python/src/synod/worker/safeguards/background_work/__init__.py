"""What a successful attempt has started may finish before its process is replaced, and can't fail a later job."""
